package main

import (
	"crypto/ed25519"
	"encoding/base64"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bft/group"
)

func TestBFTKeysAreUsablePrivateAndNeverOverwritten(t *testing.T) {
	dir := t.TempDir()
	keys := []string{"bft", "keys", "--dir", dir, "a:1", "b:1", "c:1", "d:1"}
	code, _, errs := tenet(t, "", keys[:7]...)
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "there are 3 nodes")

	taken := filepath.Join(dir, "client-2.key")
	code, public, _ := tenet(t, "", "bft", "key", taken)
	require.Zero(t, code)
	code, _, errs = tenet(t, "", keys...)
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "client-2.key exists")
	key, err := group.ReadKey(taken)
	require.NoError(t, err)
	require.Equal(t, base64.StdEncoding.EncodeToString(key.Public().(ed25519.PublicKey))+"\n", public)

	require.NoError(t, os.Remove(taken))
	code, _, errs = tenet(t, "", keys...)
	require.Zero(t, code, errs)
	members, err := group.ReadMembership(filepath.Join(dir, "members.json"))
	require.NoError(t, err)
	key, err = group.ReadKey(filepath.Join(dir, "node-3.key"))
	require.NoError(t, err)
	require.Equal(t, group.Member{Address: "c:1", Key: key.Public().(ed25519.PublicKey)}, members.Nodes[2])
	if info, err := os.Stat(taken); runtime.GOOS != "windows" {
		require.NoError(t, err)
		require.Equal(t, os.FileMode(0o600), info.Mode())
	}

	code, out, _ := tenet(t, "", "bft", "proof", filepath.Join(dir, "members.json"), "0801")
	require.Equal(t, exitViolated, code)
	require.Contains(t, out, "invalid")
}

func TestBFTInitCanBeRepeated(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "data")
	for range 2 {
		code, out, errs := tenet(t, "", "bft", "init", dir)
		require.Zero(t, code, errs)
		require.Contains(t, out, "is ready for the node's first start")
	}
	require.DirExists(t, filepath.Join(dir, "initialized"))
}
