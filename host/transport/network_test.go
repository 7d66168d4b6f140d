package transport

import (
	"net"
	"testing"

	"github.com/stretchr/testify/require"
)

// choosing is a dialed connection that chooses its credentials.
type choosing struct {
	net.Conn
	tls *TLS
}

func (c choosing) DialTLS() *TLS { return c.tls }

func TestADialedConnectionChoosesItsCredentials(t *testing.T) {
	a := newAuthority(t)
	issue := func() *TLS { return a.issue(t.TempDir(), "node", later()) }
	for name, c := range map[string]struct {
		listener, configured, chosen *TLS
		connects                     bool
	}{
		"TLS from a plaintext node":   {listener: issue(), chosen: issue(), connects: true},
		"plaintext from a TLS node":   {configured: issue(), connects: true},
		"plaintext to a TLS listener": {listener: issue(), configured: issue()},
		"plaintext despite roles":     {configured: a.grant("client", true)},
	} {
		t.Run(name, func(t *testing.T) {
			in := newInbox()
			in.serve = func(_ string, conn net.Conn) { conn.Close() }
			node := onLoopback(t, 1, []Handler{in}, func(config *Config) { config.TLS = c.listener })[0]
			raw, err := TCP.Dial(t.Context(), node.Address().String())
			require.NoError(t, err)
			defer raw.Close()
			_, _, err = greet(t.Context(), choosing{raw, c.chosen}, c.configured, &hello{versions: ours, purpose: forClient, cluster: "test"})
			require.Equal(t, c.connects, err == nil, "%v", err)
		})
	}
}
