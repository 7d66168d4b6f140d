package expiry

import (
	"crypto/x509"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/selftest/testca"
	"github.com/tenet-go/tenet/internal/tlsfiles"
)

type certificates = []*testca.Certificate

// watch returns the status after two readings of the files.
func watch(files *transport.TLS, hasPeers bool) (end time.Time, problem string) {
	var w Watcher
	for range 2 {
		w.note(files.Inspect(private.Key{}, "tenet", 1, hasPeers))
	}
	return w.Status(time.Now())
}

func only(usage x509.ExtKeyUsage) testca.Edit {
	return func(c *x509.Certificate) { c.ExtKeyUsage = []x509.ExtKeyUsage{usage} }
}

func TestWhatANodeReportsAboutItsFiles(t *testing.T) {
	const day = 24 * time.Hour
	const healthy = "^$"
	ca := testca.CA(t, nil, "root", testca.EndsIn(200*day))
	old := testca.CA(t, nil, "old", testca.EndsIn(day))
	renewed := old.Renewed(t, testca.EndsIn(100*day))
	expired := testca.CA(t, nil, "expired", testca.EndsIn(-day))
	middle := testca.CA(t, ca, "middle", testca.EndsIn(100*day))
	oldMiddle := testca.CA(t, ca, "old middle", testca.EndsIn(day))
	serverMiddle := testca.CA(t, ca, "servers", only(x509.ExtKeyUsageServerAuth))
	hourly := old.Issue(t, testca.EndsIn(time.Hour), func(c *x509.Certificate) { c.NotBefore = time.Now() })
	lapsed := ca.Issue(t, testca.EndsIn(-day))
	serverOnly := ca.Issue(t, only(x509.ExtKeyUsageServerAuth))
	clientOnly := ca.Issue(t, only(x509.ExtKeyUsageClientAuth))
	early := ca.Issue(t, func(c *x509.Certificate) { c.NotBefore = time.Now().Add(day) })
	roleless := ca.Issue(t, func(c *x509.Certificate) { c.URIs = nil })

	for name, c := range map[string]struct {
		shown, trusted certificates
		// client is the certificate for dialing, if that is another one.
		client *testca.Certificate
		alone  bool
		want   string
		// first is the first to end, if that is not ca.
		first *testca.Certificate
	}{
		"good":               {shown: certificates{ca.Issue(t)}, want: healthy},
		"expired":            {shown: certificates{lapsed}, want: "^the node's certificate expired [^;]*$", first: lapsed},
		"not yet valid":      {shown: certificates{early}, want: "not valid before"},
		"only for a server":  {shown: certificates{serverOnly}, want: "usage clientAuth"},
		"only for a client":  {shown: certificates{clientOnly}, want: "usage serverAuth"},
		"one for each usage": {shown: certificates{serverOnly}, client: clientOnly, want: healthy},
		"no role":            {shown: certificates{roleless}, want: "expected the URI tenet://cluster/tenet/node/1"},
		"no role to dial":    {shown: certificates{serverOnly}, client: roleless, want: "has no role"},

		"an intermediate":            {shown: certificates{middle.Issue(t), middle}, want: healthy, first: middle},
		"an intermediate that ends":  {shown: certificates{oldMiddle.Issue(t), oldMiddle}, want: `"CN=old middle".* expires`, first: oldMiddle},
		"an unneeded intermediate":   {shown: certificates{ca.Issue(t), oldMiddle}, want: healthy},
		"an intermediate of servers": {shown: certificates{serverMiddle.Issue(t), serverMiddle}, want: "usage clientAuth"},
		"a missing intermediate":     {shown: certificates{hourly}, want: "unknown authority", first: hourly},

		"a CA that ends":         {shown: certificates{old.Issue(t)}, trusted: certificates{old, ca}, want: `"CN=old".* expires`, first: old},
		"a CA that ends second":  {shown: certificates{hourly}, trusted: certificates{old}, want: `"CN=old".* expires`, first: hourly},
		"a CA that has ended":    {shown: certificates{expired.Issue(t)}, trusted: certificates{expired}, want: `^the CA "CN=expired".* expired`, first: expired},
		"unneeded CAs":           {shown: certificates{ca.Issue(t)}, trusted: certificates{expired, old, ca}, want: healthy},
		"a CA with its renewal":  {shown: certificates{hourly}, trusted: certificates{old, renewed}, want: healthy, first: hourly},
		"a lone server":          {shown: certificates{serverOnly}, alone: true, want: healthy},
		"a lone node's other CA": {shown: certificates{hourly}, alone: true, want: healthy, first: hourly},
	} {
		t.Run(name, func(t *testing.T) {
			files := testca.Files(t.TempDir())
			testca.Install(t, files, c.shown...)
			if c.trusted == nil {
				c.trusted = certificates{ca}
			}
			testca.Write(t, files.CA, c.trusted...)
			if c.client != nil {
				dialing := testca.Files(t.TempDir())
				testca.Install(t, dialing, c.client)
				files.ClientCert = dialing.Cert
				files.ClientKey = dialing.Key
			}

			end, problem := watch(files, !c.alone)
			require.Regexp(t, c.want, problem)
			if c.first == nil {
				c.first = ca
			}
			require.Equal(t, c.first.NotAfter, end)
		})
	}
}

func TestAFaultInOneReadingIsNoProblem(t *testing.T) {
	var w Watcher
	fault := errors.New("the key does not match")
	for i, found := range []error{fault, nil, fault, fault, nil} {
		w.note(tlsfiles.Inspection{Fault: found})
		_, problem := w.Status(time.Now())
		require.Equal(t, i == 3, problem != "", "reading %d", i)
	}
}
