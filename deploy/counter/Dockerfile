# From the root of the repository:
#   docker build -f deploy/counter/Dockerfile -t registry.example.com/counter:1 .
FROM golang:1.27 AS build
WORKDIR /src
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -o /counter ./examples/counter
RUN CGO_ENABLED=0 go build -trimpath -o /tenet ./cmd/tenet

FROM scratch
COPY --from=build /counter /counter
# For repair and recovery: see deploy/on-volume.sh.
COPY --from=build /tenet /tenet
USER 65532:65532
ENTRYPOINT ["/counter"]
