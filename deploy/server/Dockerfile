# The sync server. Build it in the root of the repository: docker build -f deploy/server/Dockerfile -t joinery .

FROM node:26-bookworm-slim AS build
WORKDIR /build
COPY . .
RUN npm ci
RUN npm run build
RUN npm pack --pack-destination /tmp
WORKDIR /opt/joinery
# Without development dependencies.
RUN npm install --omit=dev --ignore-scripts --no-audit --no-fund /tmp/joinery-*.tgz

FROM node:26-bookworm-slim
COPY --from=build /opt/joinery /opt/joinery
RUN install --directory --owner=node --group=node /data
ENV NODE_ENV=production
ENV PATH=/opt/joinery/node_modules/.bin:$PATH
# Every option of joinery serve has a variable. On all interfaces, the server starts only with an API key or sign-in.
ENV ADDR=:8080
ENV STORE=sqlite:/data/joinery.sqlite
USER node
WORKDIR /data
VOLUME /data
EXPOSE 8080
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s \
  CMD ["node", "-e", "fetch('http://127.0.0.1:8080/readyz').then(({ ok }) => process.exit(ok ? 0 : 1))"]
CMD ["joinery", "serve"]
