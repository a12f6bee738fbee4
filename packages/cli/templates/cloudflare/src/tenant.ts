/** The application's only tenant. Its documents are in one Durable Object. */
export const tenant = 'my-app'
