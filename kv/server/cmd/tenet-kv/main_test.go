package main

import (
	"bufio"
	"context"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// background runs a command until the test ends, and returns what reads its lines.
func background(t *testing.T, args ...string) func() string {
	out, in := io.Pipe()
	code := make(chan int, 1)
	go func() {
		code <- run(t.Context(), args, nil, in, t.Output())
		_ = in.Close()
	}()
	t.Cleanup(func() {
		_, _ = io.Copy(io.Discard, out)
		require.Zero(t, <-code)
	})
	lines := bufio.NewScanner(out)
	return func() string {
		require.True(t, lines.Scan())
		return lines.Text()
	}
}

// mergedOutput takes both streams of a command, which a server writes from different goroutines.
type mergedOutput struct {
	mu   sync.Mutex
	text strings.Builder
}

func (m *mergedOutput) Write(b []byte) (int, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.text.Write(b)
}

func (m *mergedOutput) String() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.text.String()
}

func output(ctx context.Context, args ...string) (int, string) {
	var out mergedOutput
	code := run(ctx, args, strings.NewReader("two\nlines"), &out, &out)
	return code, out.String()
}

func TestCommands(t *testing.T) {
	served := background(t, "serve", "--dir", t.TempDir(), "--listen=127.0.0.1:0", "--client-listen=127.0.0.1:0", "--election-timeout=100ms", "--log=multipaxos", "--memory=7")
	address := strings.TrimPrefix(served(), "node 1 serves clients at ")
	for _, c := range []struct {
		line string
		code int
		want string
	}{
		{"get a", 1, "tenet kv: \"a\": key not found\n"},
		{"put a 1 --if-revision 0", 0, "revision 2\n"},
		{"put a 2 --if-revision 0", 1, "tenet kv: \"a\": the key has changed\n"},
		{"put ab", 0, "revision 3\n"},
		{"get ab", 0, "two\nlines\n"},
		{"get -l a", 0, "2\ta\t1\n"},
		{"get --prefix a", 0, "2\ta\t1\n3\tab\t\"two\\nlines\"\n"},
		{"del --prefix a", 0, "2 deleted, revision 4\n"},
		{"get --prefix a --revision 3 --limit 1", 0, "2\ta\t1\n"},
		{"compact x", 2, "tenet kv: the revision is \"x\", expected a number\n"},
		{"compact 3", 0, ""},
		{"get a --revision 2", 2, "tenet kv: revision has been compacted\n"},
		{"status", 0, address + ": node 1, revision 4, 0 of 7 MiB, node 1 leads\n"},
	} {
		code, out := output(t.Context(), append(strings.Fields(c.line), "--endpoints", address, "--timeout=1m")...)
		require.Equal(t, c.want, out, c.line)
		require.Equal(t, c.code, code, c.line)
	}
	watched := background(t, "watch", "--prefix", "", "--from=3", "--endpoints", address, "--timeout=1m")
	require.Equal(t, []string{"3\tput\tab\t\"two\\nlines\"", "4\tdel\ta", "4\tdel\tab"}, []string{watched(), watched(), watched()})

	output(t.Context(), "put", "e", "\x1b[2J", "--endpoints", address, "--timeout=1m")
	get := []string{"get", "e", "--endpoints", address, "--timeout=1m"}
	_, piped := output(t.Context(), get...)
	require.Equal(t, "\x1b[2J\n", piped)
	var shown device
	require.Zero(t, run(t.Context(), get, nil, &shown, t.Output()))
	require.Equal(t, `\u001b[2J`+"\n", shown.String())
}

// device is a buffer that reports itself as a character device.
type device struct{ strings.Builder }

func (*device) Stat() (os.FileInfo, error) { return os.Stat(os.DevNull) }

func TestASilentServerIsNamed(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	code, out := output(t.Context(), "watch", "a", "--endpoints", l.Addr().String(), "--timeout=50ms")
	require.Contains(t, out, "no response from "+l.Addr().String())
	require.Equal(t, 3, code)
}

func TestBadSettingsStartNoServer(t *testing.T) {
	bad := filepath.Join(t.TempDir(), "bad")
	require.NoError(t, os.WriteFile(bad, []byte("\nann write\n"), 0o600))
	for flag, want := range map[string]string{
		"--dir=":                      "--dir is not set",
		"--permissions=" + bad:        "bad: line 2",
		"--permissions=":              "--permissions: open",
		"--permissions=" + os.DevNull: "permissions need a client CA",
		"--client-ca=":                "--client-ca is empty",
		"--client-ca=" + bad:          "the peer port needs TLS files too",
		"--client-cert=" + bad:        "both a certificate and its key",
		"--endpoints=2=127.0.0.1:0":   "client address for this node (1)",
		"--max-txn-ops=-1":            "expected 0 to 65536",
		"--http=127.0.0.1":            "--http: ",
		"--listen=127.0.0.1":          "missing port",
		"--election-timeout=-1ns":     "ElectionTimeout is -1ns",
		"--watch-progress=-1ns":       "expected 0 or more",
	} {
		dir := t.TempDir()
		code, out := output(t.Context(), "serve", "--dir", dir, "--listen=127.0.0.1:0", "--client-listen=127.0.0.1:0", flag)
		require.NoFileExists(t, filepath.Join(dir, "IDENTITY"), flag)
		require.Contains(t, out, want)
		require.Equal(t, 2, code)
	}
}

// Release 20c9781 has accepted these values.
func TestShortIntervalsAreRaised(t *testing.T) {
	served := background(t, "serve", "--dir", t.TempDir(), "--in-memory", "--listen=127.0.0.1:0", "--client-listen=127.0.0.1:0",
		"--watch-progress=1us", "--election-timeout=50us")
	_, address, _ := strings.Cut(served(), " at ")
	code, out := output(t.Context(), "put", "a", "1", "--timeout=1m", "--endpoints", address)
	require.Zero(t, code, out)
}

func TestIncompleteNamingStartsNoCluster(t *testing.T) {
	for flag, want := range map[string]string{"--name=": "--name is empty", "--name=a": "-founders", "--founders=a": "-name"} {
		code, out := output(t.Context(), "serve", "--dir", t.TempDir(), "--listen=127.0.0.1:0", "--client-listen=127.0.0.1:0", flag)
		require.Equal(t, 2, code)
		require.Contains(t, out, want)
	}
}
