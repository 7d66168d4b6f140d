package hashicorp_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/hashicorp"
)

func TestOldDirectoryIsRefusedAtOnce(t *testing.T) {
	for _, test := range []struct {
		files   []string
		refused bool
	}{
		{[]string{"raft.db"}, true},
		{[]string{"logs.dat", "stable.dat", "snapshots/2-9-1/meta.json"}, true},
		{[]string{"snapshots/2-9-1/meta.json"}, false}, // Config.Snapshots may be here
		{[]string{"IDENTITY.new"}, false},              // an interrupted first start
		{[]string{"NODE-ERASED", "application.db"}, false},
	} {
		for _, listed := range []bool{false, true} {
			dir := t.TempDir()
			for _, file := range test.files {
				path := filepath.Join(dir, file)
				require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
				require.NoError(t, os.WriteFile(path, nil, 0o600))
			}
			c := fixtureConfig(dir)
			if !listed {
				c.Address = c.Servers[0].Address
				c.Servers = nil
			}
			r, err := hashicorp.NewRaft(c, &list{})
			if test.refused {
				require.ErrorContains(t, err, test.files[0])
				require.ErrorContains(t, err, "Import")
				continue
			}
			require.NoError(t, err, test.files)
			require.NoError(t, r.Shutdown().Error())
		}
	}
}
