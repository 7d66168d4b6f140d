package released

import (
	"testing"

	"github.com/stretchr/testify/require"
)

const thisRelease = "dd5ee4ed-old-json"

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func TestWrite(t *testing.T) {
	require.Contains(t, writeClips(t), `caf\\ufffd`, "this build has the encoding/json of Go 1.26")
}
