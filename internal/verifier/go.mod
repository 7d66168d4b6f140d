module github.com/tenet-go/tenet/internal/verifier

go 1.27.0

replace github.com/tenet-go/tenet => ../../

require (
	github.com/stretchr/testify v1.12.1
	github.com/tenet-go/tenet v0.0.0
	golang.org/x/sync v0.25.0
	golang.org/x/tools v0.54.0
)

require (
	github.com/anishathalye/porcupine v1.3.1 // indirect
	go.yaml.in/yaml/v3 v3.0.6 // indirect
	golang.org/x/mod v0.44.0 // indirect
	golang.org/x/text v0.45.0 // indirect
)
