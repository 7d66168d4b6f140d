//go:build extended

package difftest

import (
	"context"
	"errors"
	"flag"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/tla/tlc"
)

var (
	asked = flag.Bool("tlc", false, "ask TLC for all answers of the corpora again")
	every = flag.Uint("tlc-every", 1, "with -tlc, ask only for every nth case; -tlc-seed selects which")
	wrote = flag.Int("tlc-write", 0, "make the corpora anew, with so many generated cases each, and TLC's answers")
	seed  = flag.Uint64("tlc-seed", 1, "what the generated cases depend on")
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// referee returns TLC, or skips the test.
func referee(t testing.TB) *tlc.TLC {
	t.Helper()
	checker, err := tlc.Find(context.Background())
	if errors.Is(err, tlc.ErrUnavailable) {
		t.Skip(err)
	}
	require.NoError(t, err)
	return checker
}

// randomBytes returns n random bytes.
func randomBytes(random *rand.Rand, n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(random.Uint32())
	}
	return b
}

// selected returns the cases that -tlc-every selects. A corpus that is written
// anew keeps all of them.
func selected[T any](all []T) (some []T) {
	n := max(uint64(*every), 1)
	for i, c := range all {
		if *wrote > 0 || (uint64(i)+*seed)%n == 0 {
			some = append(some, c)
		}
	}
	return some
}
