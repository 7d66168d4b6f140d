package eventualtest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
	"github.com/tenet-go/tenet/kv/eventual/eventualtest"
)

func FuzzSteps(f *testing.F) { drawntest.FuzzProgress(f, eventualtest.Evidence().Drawn) }
