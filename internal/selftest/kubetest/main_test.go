//go:build extended

package kubetest

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

const (
	namespace = "test"
	// timeout bounds each wait. Only a failing test waits that long.
	timeout = 4 * time.Minute
)

var (
	enabled = flag.Bool("deploy", false, "run the tests, which need Linux and OpenSSL 3")
	root    = must(filepath.Abs("../../.."))
)

func optIn(t *testing.T) {
	if !*enabled {
		t.Skip("run it with: go run ./internal/selftest/checks run deploy/kubernetes")
	}
	t.Parallel()
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// await retries f until it succeeds.
func await(t *testing.T, what string, f func() error) {
	t.Helper()
	for deadline := time.Now().Add(timeout); ; time.Sleep(100 * time.Millisecond) {
		err := f()
		if err == nil {
			return
		}
		if t.Failed() || time.Now().After(deadline) {
			t.Fatalf("waiting for %s: %v", what, err)
		}
	}
}

func run(t *testing.T, program string, args ...string) {
	out, err := exec.Command(program, args...).CombinedOutput()
	require.NoError(t, err, "%s %v: %s", program, args, out)
}

// busy lets the steps that need much CPU time take turns.
var busy sync.Mutex

// build compiles the package that a Dockerfile names, with testdata/sandbox.go.
func build(t *testing.T, name string) string {
	busy.Lock()
	defer busy.Unlock()
	dockerfile := string(must(os.ReadFile(filepath.Join(root, "deploy", name, "Dockerfile"))))
	line := regexp.MustCompile(`go build .*-o (\S+) (\S+)`).FindStringSubmatch(dockerfile)
	require.NotNil(t, line)
	output, pkg := line[1], line[2]
	require.Contains(t, dockerfile, fmt.Sprintf("ENTRYPOINT [%q]", output))

	dir := t.TempDir()
	program, overlay := filepath.Join(dir, output), filepath.Join(dir, "overlay.json")
	added := map[string]string{filepath.Join(root, pkg, "sandbox.go"): must(filepath.Abs("testdata/sandbox.go"))}
	require.NoError(t, os.WriteFile(overlay, must(json.Marshal(map[string]any{"Replace": added})), 0o600))
	run(t, "go", "build", "-C", root, "-overlay", overlay, "-buildvcs=false", "-ldflags=-s -w", "-o", program, pkg)
	return program
}

// issue returns a directory with a subdirectory for each Secret, and a client
// of the Service with that name.
func issue(t *testing.T, name string) (secrets string, _ client) {
	secrets = t.TempDir()
	run(t, filepath.Join(root, "deploy", "certificates.sh"), name, namespace, secrets)
	own, trusted := filepath.Join(secrets, name+"-client"), x509.NewCertPool()
	require.True(t, trusted.AppendCertsFromPEM(must(os.ReadFile(own+"/ca.crt"))))
	transport := &http.Transport{MaxIdleConnsPerHost: loadClients, TLSClientConfig: &tls.Config{
		Certificates: []tls.Certificate{must(tls.LoadX509KeyPair(own+"/tls.crt", own+"/tls.key"))}, RootCAs: trusted, ServerName: dnsName(name),
	}}
	t.Cleanup(transport.CloseIdleConnections)
	return secrets, client{http.Client{Transport: transport, Timeout: time.Minute}}
}

func dnsName(service string) string { return service + "." + namespace + ".svc" }

type client struct{ http http.Client }

// call sends JSON, and decodes the response into result, unless that is nil. A
// warning of kube-apiserver is an error.
func (c client) call(method, url, body string, result any) error {
	request := must(http.NewRequest(method, url, strings.NewReader(body)))
	request.Header.Set("Content-Type", "application/json")
	response, err := c.http.Do(request)
	if err != nil {
		return err
	}
	text, err := io.ReadAll(response.Body)
	switch err = errors.Join(err, response.Body.Close()); {
	case err != nil:
		return err
	case response.StatusCode >= http.StatusMultipleChoices:
		return fmt.Errorf("%s: %s: %s", url, response.Status, text)
	case response.Header.Get("Warning") != "":
		return fmt.Errorf("%s: %s", url, response.Header.Get("Warning"))
	case result == nil:
		return nil
	}
	return json.Unmarshal(text, result)
}
