package machinetest_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/machine/machinetest"
)

type startFunc = func(machinetest.HostEnv) (machinetest.Host, error)

// checkHost runs the check on real files, in virtual time. The bubble also
// fails the test if a goroutine is left blocked.
func checkHost(t *testing.T, start startFunc) (err error) {
	t.Helper()
	dir := t.TempDir()
	synctest.Test(t, func(*testing.T) {
		err = machinetest.CheckHost(dir, start)
		time.Sleep(time.Hour) // virtual: the pauses of timer goroutines end
	})
	return err
}

// The extended tests have a host for each duty.
func TestCheckHostFindsAMessageBeforeItsSync(t *testing.T) {
	require.ErrorContains(t, checkHost(t, hostOptions{fault: sendsEarly}.start), "message before its sync")
}

func TestCheckHostPassesCorrectHosts(t *testing.T) {
	t.Run("in real time", func(t *testing.T) {
		defer goleak.VerifyNone(t, goleak.IgnoreCurrent())
		require.NoError(t, machinetest.CheckHost(t.TempDir(), hostOptions{}.start))
	})
	t.Run("rejecting requests when full", func(t *testing.T) {
		require.NoError(t, checkHost(t, hostOptions{rejectsWhenFull: true}.start))
	})
}

func TestCheckHostLeavesOtherFilesAlone(t *testing.T) {
	dir := t.TempDir()
	other := filepath.Join(dir, "log")
	require.NoError(t, os.WriteFile(other, []byte("mine"), 0o600))
	synctest.Test(t, func(t *testing.T) {
		require.NoError(t, machinetest.CheckHost(dir, hostOptions{}.start))
	})
	content, err := os.ReadFile(other)
	require.NoError(t, err)
	require.Equal(t, "mine", string(content))
}

func TestCheckHostRejectsBadArguments(t *testing.T) {
	require.ErrorContains(t, machinetest.CheckHost(t.TempDir(), nil), "start is nil")
	missing := filepath.Join(t.TempDir(), "missing")
	require.ErrorIs(t, machinetest.CheckHost(missing, hostOptions{}.start), os.ErrNotExist)
	noHost := func(machinetest.HostEnv) (machinetest.Host, error) { return nil, nil }
	require.ErrorContains(t, machinetest.CheckHost(t.TempDir(), noHost), "neither a host nor an error")
}
