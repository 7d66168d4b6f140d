# From the root of the repository:
#   docker build -f deploy/tenet-kv/Dockerfile -t registry.example.com/tenet-kv:1 .
FROM golang:1.27 AS build
WORKDIR /src
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -o /tenet-kv ./kv/server/cmd/tenet-kv
RUN CGO_ENABLED=0 go build -trimpath -o /tenet ./cmd/tenet

FROM scratch
COPY --from=build /tenet-kv /tenet-kv
# For repair and recovery: see deploy/on-volume.sh.
COPY --from=build /tenet /tenet
USER 65532:65532
ENTRYPOINT ["/tenet-kv"]
