export const CONSOLE_PATH = '/console'
