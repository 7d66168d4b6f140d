package server_test

// TestWriteFixtures in internal/selftest/released compiles this file with the code of the
// releases since dd5ee4ed.

import (
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

// TestWriteAlarm saves a server whose writes a client has stopped.
func TestWriteAlarm(t *testing.T) {
	f := newFixture(t, thisRelease)
	f.run(func() {
		must(f.conn.Put(f.ctx, "key", "before"))
		raise := &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, Alarm: pb.AlarmType_NOSPACE}
		must(pb.NewMaintenanceClient(f.conn.ActiveConnection()).Alarm(f.ctx, raise))
		f.compactLog()
	})
	f.saveDirectory("alarm.zip")
}
