package expiry

import (
	"crypto/x509"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/tlsfiles"
)

func TestWhenAnExpiryIsAProblem(t *testing.T) {
	const day = 24 * time.Hour
	end := time.Date(2030, 1, 1, 0, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		lifetime, left time.Duration
		want           string
	}{
		{100 * day, 11 * day, "^$"},
		{100 * day, 9 * day, "expires at 2030-01-01"},
		{1000 * day, 31 * day, "^$"},
		{1000 * day, 29 * day, "expires at"},
		{100 * day, -day, "expired at"},
	} {
		var w Watcher
		w.note(tlsfiles.Inspection{Chains: [][]*x509.Certificate{{{NotBefore: end.Add(-c.lifetime), NotAfter: end}}}})
		_, problem := w.Status(end.Add(-c.left))
		require.Regexp(t, c.want, problem)
	}
}
