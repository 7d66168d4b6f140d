package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/replicated"
)

// sum is an application that adds up its commands.
type sum struct{ value int }

func (s *sum) Apply(_ uint64, command string) string {
	n, _ := strconv.Atoi(command)
	s.value += n
	return strconv.Itoa(s.value)
}
func (s *sum) Snapshot() io.WriterTo { return strings.NewReader(strconv.Itoa(s.value)) }
func (s *sum) Digest() io.WriterTo   { return s.Snapshot() }
func (s *sum) Restore(r io.Reader) error {
	_, err := fmt.Fscan(r, &s.value)
	return err
}

// given is TCP with a listener that is open already.
type given struct {
	transport.Network
	l net.Listener
}

func (g given) Listen(string) (net.Listener, error) { return g.l, nil }

// startNode starts a cluster of one node, and returns its address.
func startNode(t *testing.T, dir string) (*replicated.Node, string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	address := l.Addr().String()
	n, err := replicated.Start(t.Context(), &sum{}, replicated.Config{
		ID: 1, Dir: dir, Peers: replicated.Peers{1: address}, Cluster: "sums", SegmentBytes: 1 << 16, Network: given{transport.TCP, l},
	})
	require.NoError(t, err)
	return n, address
}

// do runs a command line that must succeed, and returns its output.
func do(t *testing.T, args ...string) string {
	t.Helper()
	code, out, errs := tenet(t, "", args...)
	require.Equal(t, exitHolds, code, errs)
	return out
}

func TestNodeVerify(t *testing.T) {
	n, address := startNode(t, t.TempDir())
	verdict, verified, _ := tenet(t, "", "node", "verify", "--cluster", "sums", address)
	require.Equal(t, exitUndecided, verdict)
	require.Regexp(t, `DIGEST\n1 +2 +[0-9a-f]{64}\nnot compared: the state, because it has only one replica\n$`, verified)
	require.NoError(t, n.Close(t.Context()))
}

func TestNodeWithoutTheClusterName(t *testing.T) {
	n, address := startNode(t, t.TempDir())
	for _, name := range []string{"status", "members", "verify", "backup"} {
		code, out, errs := tenet(t, "", "node", name, "--timeout", "2s", address)
		require.Equal(t, exitUsage, code, name)
		require.Contains(t, out+errs, `belongs to cluster "sums"`, name)
		require.Contains(t, errs, "pass the cluster's name with --cluster", name)
		require.NotContains(t, out, "no response", name)
	}
	require.NoError(t, n.Close(t.Context()))

	code, out, errs := tenet(t, "", "node", "status", "--timeout", "200ms", address)
	require.Equal(t, exitUsage, code)
	require.Contains(t, out, "no response")
	require.Equal(t, "tenet: 1 of 1 nodes did not respond\n", errs)
}

func TestNodeInspectOfAFile(t *testing.T) {
	file := filepath.Join(t.TempDir(), "monday.backup")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	code, _, errs := tenet(t, "", "node", "inspect", file)
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "to check a backup")
}

func TestNode(t *testing.T) {
	sample.Deep(t)
	folder := t.TempDir()
	old, restored, file := filepath.Join(folder, "old"), filepath.Join(folder, "restored"), filepath.Join(folder, "backup")
	n, address := startNode(t, old)
	result, err := n.Do(t.Context(), "5")
	require.NoError(t, err)
	require.Equal(t, "5", result)
	require.NoError(t, n.Ready(t.Context())) // the answer leaves before Applied moves

	require.Regexp(t, address+` +1 +leader +1 +1 +3 +3 +3 +0 +3 +0 +0\n$`, do(t, "node", "status", "--cluster", "sums", address))
	var answers []nodeStatus
	require.NoError(t, json.Unmarshal([]byte(do(t, "node", "status", "--json", "--cluster", "sums", address)), &answers))
	require.Equal(t, uint64(3), answers[0].Status.Applied)

	do(t, "node", "backup", "--cluster", "sums", address, "-o", file)
	out := do(t, "node", "backup", "--cluster", "sums", address)
	require.NoError(t, os.WriteFile(filepath.Join(folder, "cut"), []byte(out[:len(out)-1]), 0o600))

	damaged := filepath.Join(folder, "cut")
	for _, bad := range []struct{ args, errors string }{
		{"status --cluster others " + address, "1 of 1 nodes belong to another cluster"},
		{"status --cert x " + address, "[cert key ca]"},
		{"status", "requires at least 1 arg"},
		{"backup --cluster others " + address, `node 1 belongs to cluster "sums", but the connecting program to "others"`},
		{"backup --cluster sums --group 2 " + address, "serves this group"},
		{"inspect " + old, "in use by another process"},
		{"recover --yes --dir " + old, "in use by another process"},
		{"inspect " + filepath.Join(folder, "none"), "none is not the data directory of a node"},
		{"restore --id 1 --peers 1=a:1 --dir " + restored + " " + damaged, damaged + ": invalid or incomplete backup"},
		{"restore --id 1 --peers 1=a:1 --dir " + restored + " " + filepath.Join(old, "IDENTITY"), `expected "tenet backup, format 1"`},
		{"restore --id 2 --peers 1=a:1 --dir " + restored + " " + file, `--peers is "1=a:1", expected an address for node 2`},
		{"restore --id 0 --peers 1=a:1 --dir " + restored + " " + file, "--id is 0"},
		{"restore --id 1 --peers 1=a:1 --dir= " + file, "--dir is empty"},
		{"restore --id 1 --peers 1=a:1 --max-outstanding 999999999999999 --dir " + restored + " " + file, "--max-outstanding is 999999999999999"},
		{"restore --id 1 --peers 1=a:1,2=b --dir " + restored + " " + file, `node 2 in --peers is "b"`},
		{"restore --id 1 --peers 1=a:1 --cluster " + strings.Repeat("x", 1025) + " --dir " + restored + " " + file, "--cluster has 1025 bytes"},
		{"repair --yes --log zab --dir " + restored, "--log: "},
		{"restore --id 1 --peers a:1 --dir " + restored + " " + file, `--peers: invalid peer "a:1"`},
		{"restore " + file, `required flag(s) "dir", "id", "peers" not set`},
	} {
		code, _, errs := tenet(t, "", append([]string{"node"}, strings.Fields(bad.args)...)...)
		require.Equal(t, exitUsage, code, bad.args)
		require.Contains(t, errs, bad.errors, bad.args)
		require.NoDirExists(t, restored)
	}
	require.NoError(t, n.Close(t.Context()))
	code, _, errs := tenet(t, "", "node", "restore", "--id", "1", "--peers", "1=a:1", "--dir", old, file)
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, `already holds node 1 of cluster "sums"`)

	require.Contains(t, do(t, "node", "inspect", old), "group 1: last index 3, term 1")
	code, out, errs = tenet(t, "yes\n", "node", "recover", "--dir", old)
	require.Equal(t, exitUsage, code)
	require.Contains(t, out, "even if acknowledged")
	require.Contains(t, errs, "nothing was done")
	require.NotContains(t, do(t, "node", "inspect", old), "recovery")
	do(t, "node", "recover", "--yes", "--dir", old)
	require.Contains(t, do(t, "node", "inspect", old), "created from backup or recovery")

	other := filepath.Join(folder, "other")
	do(t, "node", "restore", "--id", "2", "--peers", "1=a:1,2=a:2", "--log", "multipaxos", "--dir", other, file)
	require.Contains(t, do(t, "node", "inspect", other), `node 2 of cluster "sums", initial members 1 2, log multipaxos`)
	code, _, errs = tenet(t, "", "node", "recover", "--yes", "--dir", old, "--beside", other)
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "expected different nodes of one cluster")

	do(t, "node", "restore", "--id", "1", "--peers", "1=127.0.0.1:1", "--dir", restored, file)
	for _, dir := range []string{old, restored} {
		n, _ := startNode(t, dir)
		result, err := n.Do(t.Context(), "1")
		require.NoError(t, err)
		require.Equal(t, "6", result)
		require.NoError(t, n.Close(t.Context()))
	}
}

func TestBackupLeavesNoHalfFile(t *testing.T) {
	folder := t.TempDir()
	file := filepath.Join(folder, "backup")
	require.NoError(t, os.WriteFile(file, []byte("yesterday"), 0o600))
	lost := fmt.Errorf("the connection is lost")
	require.ErrorIs(t, replaceFile(file, func(w io.Writer) error {
		_, err := io.WriteString(w, "half")
		require.NoError(t, err)
		return lost
	}), lost)
	kept, err := os.ReadFile(file)
	require.NoError(t, err)
	require.Equal(t, "yesterday", string(kept))
	entries, err := os.ReadDir(folder)
	require.NoError(t, err)
	require.Len(t, entries, 1)
}

func TestABackupWarnsIfItsNameIsNotDurable(t *testing.T) {
	file := filepath.Join(t.TempDir(), "backup")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	var warnings strings.Builder
	syncName(file, &warnings)
	require.Empty(t, warnings.String())

	syncName(filepath.Join(file, "below a file"), &warnings)
	require.Contains(t, warnings.String(), "may not survive a power loss")
}
