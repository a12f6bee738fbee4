export { type MqttSocketOptions, mqttSocket } from './link/device-socket.ts'
