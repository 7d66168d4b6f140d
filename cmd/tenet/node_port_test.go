//go:build extended

package main

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/replicated"
)

// selfSignedFile returns a PEM file with a key and a certificate that is its own CA.
func selfSignedFile(t *testing.T) string {
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{IsCA: true, BasicConstraintsValid: true, NotAfter: time.Now().AddDate(1, 0, 0)}
	template.Subject.CommonName = "test"
	cert, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	require.NoError(t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	require.NoError(t, err)

	text := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})
	text = append(text, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	file := filepath.Join(t.TempDir(), "all.pem")
	require.NoError(t, os.WriteFile(file, text, 0o600))
	return file
}

func TestANodeSharesItsPortWithAWebServer(t *testing.T) {
	for _, nodeTLS := range []bool{false, true} {
		for _, web := range []string{"plain HTTP/1.1", "TLS HTTP/1.1", "TLS HTTP/2.0"} {
			t.Run(fmt.Sprintf("node TLS %v, %s", nodeTLS, web), func(t *testing.T) { shareAPort(t, nodeTLS, web) })
		}
	}
}

func shareAPort(t *testing.T, nodeTLS bool, web string) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.TLS == nil {
			fmt.Fprint(w, "plain ", r.Proto)
		} else {
			fmt.Fprint(w, "TLS ", r.Proto)
		}
	}))
	port := server.Listener
	defer port.Close()
	address := port.Addr().String()
	config := replicated.Config{ID: 1, Dir: t.TempDir(), Peers: replicated.Peers{1: address}, SegmentBytes: 1 << 16}
	config.Network, server.Listener = transport.Share(port)

	server.EnableHTTP2 = web == "TLS HTTP/2.0"
	if web == "plain HTTP/1.1" {
		server.Start()
	} else {
		server.StartTLS()
	}
	defer server.Close()

	status := []string{"node", "status", address}
	if nodeTLS {
		file := selfSignedFile(t)
		config.TLS = &replicated.TLS{Cert: file, Key: file, CA: file, NoRoles: true}
		status = append(status, "--cert", file, "--key", file, "--ca", file, "--cert-roles=false")
	}
	n, err := replicated.Start(t.Context(), &sum{}, config)
	require.NoError(t, err)
	defer func() { require.NoError(t, n.Close(t.Context())) }()

	silent, err := net.Dial("tcp", address)
	require.NoError(t, err)
	defer silent.Close()

	client, err := replicated.Dial(t.Context(), []string{address}, replicated.ClientConfig{TLS: config.TLS})
	require.NoError(t, err)
	result, err := client.Do(t.Context(), "5")
	require.NoError(t, err)
	require.Equal(t, "5", result)
	require.NoError(t, client.Close())

	require.Regexp(t, address+` +1 +leader`, do(t, status...))
	if nodeTLS {
		code, out, errs := tenet(t, "", "node", "status", address)
		require.Equal(t, exitUsage, code)
		require.Contains(t, out+errs, "may expect TLS")
	}

	response, err := server.Client().Get(server.URL)
	require.NoError(t, err)
	body, err := io.ReadAll(response.Body)
	require.NoError(t, err)
	require.NoError(t, response.Body.Close())
	require.Equal(t, web, string(body))
}
