package server

import (
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

func TestAuthClosesAPeerPortWithoutCertificates(t *testing.T) {
	simulate(t, Config{BcryptCost: 4}, func(t *testing.T, c *three) {
		ctx, conn := within(t, time.Minute), c.dial(c.leader)
		address := c.follower.config.Node.Peers[c.follower.config.Node.ID]
		stranger := replicated.ClientConfig{Network: c.net.Host("client")}
		earlier := must(replicated.Dial(ctx, []string{address}, stranger))
		defer func() { require.NoError(t, earlier.Close()) }()
		keys := kv.In[string](client.New(earlier), "")
		must(keys.Put(ctx, "secret", "value"))

		addAccounts(ctx, conn)
		must(conn.AuthEnable(ctx))
		time.Sleep(time.Second) // virtual, for the followers
		const why = "serves only replication"
		_, err := keys.Get(ctx, "secret")
		require.ErrorContains(t, err, why)
		_, err = replicated.Dial(ctx, []string{address}, stranger)
		require.ErrorContains(t, err, why)
		_, err = replicated.FetchBackup(ctx, address, stranger, io.Discard)
		require.ErrorContains(t, err, why)
		require.ErrorContains(t, replicated.Finalize(ctx, address, stranger), why)

		status := must(replicated.FetchStatus(ctx, address, stranger))
		require.Contains(t, status.PortClosed, why)
		require.Empty(t, status.Problems())

		must(conn.AuthDisable(login(ctx, conn, "root")))
		time.Sleep(time.Second) // virtual
		must(replicated.FetchBackup(ctx, address, stranger, io.Discard))
	})
}

// The member has missed the start of Auth, and learns of it while the read waits.
func TestAMemberThatIsBehindServesNoKeyOnItsPeerPort(t *testing.T) {
	ctx, c := t.Context(), newDisks(t, 3)
	for i := range c.configs {
		c.configs[i].BcryptCost = 4
	}
	c.start(0, 1, 2)
	conn := c.dial(c.servers[0])
	addAccounts(ctx, conn)
	c.stop(2)
	must(conn.AuthEnable(ctx))
	must(conn.Put(login(ctx, conn, "root"), "secret", "value"))
	c.stop(0, 1)

	behind := c.configs[2].Node
	require.NoError(t, c.try(2))
	stranger := must(replicated.Dial(ctx, []string{behind.Peers[behind.ID]}, replicated.ClientConfig{Network: c.net.Host("client")}))
	defer func() { require.NoError(t, stranger.Close()) }()
	read := make(chan error, 1)
	limited := within(t, time.Minute)
	go func() {
		_, err := kv.In[string](client.New(stranger), "").Get(limited, "secret")
		read <- err
	}()
	c.start(0, 1)
	require.ErrorContains(t, <-read, "serves only replication")
}

func TestPermissionsRefusePlaintextPeers(t *testing.T) {
	config := newDisks(t, 1).configs[0]
	config.Permissions = &Permissions{}
	config.Node.TLS = &replicated.TLS{CA: "ca.pem", Cert: "node.pem", Key: "node.key", AllowPlaintext: true}
	_, err := Start(t.Context(), config)
	require.ErrorContains(t, err, "remove AllowPlaintext")
}

func TestOnlyAdministratorsGetProfilesOrFinalize(t *testing.T) {
	debug := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "a profile") })
	simulate(t, Config{BcryptCost: 4, HTTP: HTTP{Debug: debug}}, func(t *testing.T, c *three) {
		ctx, conn, web := t.Context(), c.dial(c.leader), c.web(nil, c.leader)
		web.expect("/debug/pprof/", "", http.StatusOK, "a profile")
		addAccounts(ctx, conn)
		must(conn.AuthEnable(ctx))
		for user, want := range map[string]int{"": http.StatusForbidden, "ann": http.StatusForbidden, "root": http.StatusOK} {
			web.header.Del("Authorization")
			if user != "" {
				web.header.Set("Authorization", must(conn.Authenticate(ctx, user, user)).Token)
			}
			web.expect("/debug/pprof/", "", want)
			web.expect("/tenet/finalize", "{}", want)
		}
	})
}

func TestABackupLacksTheSecret(t *testing.T) {
	withAuth(t, func(t *testing.T, c *three, conn *clientv3.Client, _, ann context.Context) {
		secret := c.leader.meta.Table().Get("auth/secret")
		require.Greater(t, len(secret), 20)
		var backup, snapshot bytes.Buffer
		require.NoError(t, c.leader.node.Backup(t.Context(), &backup))
		require.Contains(t, backup.String(), "auth/secret", "Auth stays enabled")
		require.NotContains(t, backup.String(), secret)

		must(withMetadata{c.leader.service, c.leader.meta}.Snapshot().WriteTo(&snapshot))
		require.Contains(t, snapshot.String(), secret, "a new member needs it")
		must(conn.Put(ann, "a", "the token is still valid"))
	})
}

// A detached copy is the same case.
func TestARecoveredClusterDrawsAnotherSecret(t *testing.T) {
	ctx, c := t.Context(), newDisks(t, 1)
	c.configs[0].BcryptCost = 4
	c.start(0)
	conn := c.dial(c.servers[0])
	addAccounts(ctx, conn)
	must(conn.AuthEnable(ctx))
	earlier := login(ctx, conn, "ann")
	secret := c.servers[0].meta.Table().Get("auth/secret")
	c.stop(0)

	require.NoError(t, replicated.Recover(c.configs[0].Node))
	c.start(0)
	conn = c.dial(c.servers[0])
	_, err := conn.Put(earlier, "a", "")
	require.ErrorIs(t, err, rpctypes.ErrInvalidAuthToken)
	later := login(ctx, conn, "ann")
	require.NotEqual(t, secret, c.servers[0].meta.Table().Get("auth/secret"))

	c.stop(0)
	c.start(0)
	must(c.dial(c.servers[0]).Put(later, "a", "a restart keeps the secret"))
}

type wildcardListener struct{ net.Listener }

func (wildcardListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv4zero, Port: 2379} }

func TestAnOpenClientPortNeedsConsent(t *testing.T) {
	c := newDisks(t, 1)
	config := c.configs[0]
	config.Listener = wildcardListener{must(c.net.Host("node1").Listen(":2379"))}
	_, err := Start(t.Context(), config)
	require.ErrorIs(t, err, transport.ErrOpen)
	require.ErrorContains(t, err, "--client-cert")

	config.Node.Insecure = true
	require.NoError(t, must(Start(t.Context(), config)).Shutdown(t.Context()))
}
