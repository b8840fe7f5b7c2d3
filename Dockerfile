# The single image for the operator, the agents and the Jobs. `make image` builds it, and `make image-rootfs` writes the
# same files without an image builder. Both stages must use the same Node version, or V8 rejects the code cache.
ARG NODE_VERSION=24.21.0

FROM node:${NODE_VERSION} AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc ./
COPY src/package.json src/
RUN npm ci --ignore-scripts --loglevel=error
COPY LICENSE tsconfig.json ./
COPY bench bench
COPY scripts scripts
COPY src src
ARG SOURCE_DATE_EPOCH=0
RUN node scripts/bundle.ts && SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH} node scripts/lay-out-image.ts /image

FROM node:${NODE_VERSION}-slim
LABEL org.opencontainers.image.title="quorate" \
      org.opencontainers.image.description="A self-organizing etcd for Kubernetes: operator and agent" \
      org.opencontainers.image.licenses="Apache-2.0"
COPY --from=build /image/ /
WORKDIR /app
USER 65532:65532
ENTRYPOINT ["/usr/local/bin/node", "/app/bin/quorate.cjs"]
