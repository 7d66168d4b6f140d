module github.com/tenet-go/tenet/internal/verifier

go 1.26.0

replace github.com/tenet-go/tenet => ../../

require (
	github.com/tenet-go/tenet v0.0.0
	golang.org/x/tools v0.54.0
)

require (
	golang.org/x/mod v0.44.0 // indirect
	golang.org/x/sync v0.25.0 // indirect
)
