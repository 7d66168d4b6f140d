package server_test

import (
	"archive/zip"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// A client has raised the alarm NOSPACE, which stops writes until it is disarmed.
func TestReleasedDataWithAnAlarm(t *testing.T) {
	for _, release := range []string{"dd5ee4ed", "15c13a1f2"} {
		t.Run(release, func(t *testing.T) {
			f := newFixture(t, release)
			archive := must(zip.OpenReader(f.path("alarm.zip")))
			require.NoError(t, os.CopyFS(f.config.Node.Dir, archive))
			require.NoError(t, archive.Close())

			f.run(func() {
				_, err := f.conn.Put(f.ctx, "key", "refused")
				require.ErrorIs(t, err, rpctypes.ErrNoSpace)

				must(f.conn.AlarmDisarm(f.ctx, &clientv3.AlarmMember{Alarm: pb.AlarmType_NOSPACE}))
				put := must(f.conn.Put(f.ctx, "key", "after", clientv3.WithPrevKV()))
				require.Equal(t, "before", string(put.PrevKv.Value))
			})
		})
	}
}
