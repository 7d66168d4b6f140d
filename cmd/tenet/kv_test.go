//go:build unix

package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestKVBecomesItsProgram(t *testing.T) {
	kv := func() error { return newKV().RunE(nil, []string{"get", "--prefix", "a b"}) }
	if os.Getenv("TENET_TEST_KV") != "" {
		t.Fatal(kv())
	}
	dir := t.TempDir()
	t.Setenv("PATH", dir)
	require.ErrorContains(t, kv(), "go install github.com/tenet-go/tenet/kv/server/cmd/tenet-kv@")

	require.NoError(t, os.WriteFile(filepath.Join(dir, kvProgram), []byte("#!/bin/sh\necho $$ \"$3\"\nexit 3\n"), 0o700))
	t.Setenv("TENET_TEST_KV", "1")
	child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	out, err := child.Output()
	require.EqualError(t, err, "exit status 3")
	require.Equal(t, fmt.Sprintln(child.Process.Pid, "a b"), string(out))
}

func TestInstallKV(t *testing.T) {
	const install = "go install github.com/tenet-go/tenet/kv/server/cmd/tenet-kv@"
	for _, c := range []struct{ version, sum, want string }{
		{"v0.0.0-20261225231535-20c978185877", "h1:x", "20c978185877"},
		{"v1.2.4-0.20261225231535-20c978185877", "h1:x", "20c978185877"},
		{"v1.2.3-rc.1.0.20261225231535-20c978185877", "h1:x", "20c978185877"},
		{"v1.2.3", "h1:x", "v1.2.3"},
		{"v1.2.3-rc.1", "h1:x", "v1.2.3-rc.1"},
		{"v0.0.0-20261225231535-20c978185877", "", "main"},
		{"v0.0.0-20261225231535-20c978185877+dirty", "", "main"},
		{"v1.2.3+dirty", "", "main"},
		{"(devel)", "", "main"},
	} {
		line, rest, _ := strings.Cut(installKV(&debug.BuildInfo{Main: debug.Module{Version: c.version, Sum: c.sum}}, true), "\n")
		require.Equal(t, install+c.want, line, c.version)
		require.Equal(t, c.sum == "", strings.HasSuffix(rest, "go install ./kv/server/cmd/tenet-kv"), c.version)
	}
	require.Contains(t, installKV(nil, false), install+"main\n")
}
