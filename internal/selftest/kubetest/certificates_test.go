//go:build extended

package kubetest

import (
	"crypto/tls"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestTheServerCertificateHasEveryNameOfTheService(t *testing.T) {
	optIn(t)
	secrets, _ := issue(t, "kv")
	dir := filepath.Join(secrets, "kv-server")
	certificate := must(tls.LoadX509KeyPair(dir+"/tls.crt", dir+"/tls.key")).Leaf
	for _, host := range []string{"kv", "kv-peers", "kv-0.kv-peers"} {
		for _, suffix := range []string{"", ".test", ".test.svc", ".test.svc.cluster.local"} {
			require.NoError(t, certificate.VerifyHostname(host+suffix))
		}
		require.Error(t, certificate.VerifyHostname(host+".other.svc"))
	}
}
