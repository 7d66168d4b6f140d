package shardtest_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/check/protocols/drawntest"
	"github.com/tenet-go/tenet/kv/shard/shardtest"
)

func FuzzSteps(f *testing.F) { drawntest.Fuzz(f, shardtest.Evidence().Drawn) }
