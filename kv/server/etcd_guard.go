package server

import (
	"os"
	"path/filepath"

	"github.com/tenet-go/tenet/internal/private"
)

// etcdGuard is where etcd keeps its data. etcd does not know Tenet's files, and would start an
// empty store beside them. It refuses to start if this is a file.
const etcdGuard = "member"

const etcdGuardText = `This directory has the data of tenet-kv, which etcd cannot read. This file keeps etcd from starting empty here.
To go back to etcd, run "etcdctl snapshot save" on tenet-kv, and "etcdutl snapshot restore" into a new directory.
`

// keepEtcdOut is called once the data directory has a cluster's data.
func (s *Server) keepEtcdOut() {
	node := &s.config.Node
	if node.Folder != nil {
		return
	}
	path := filepath.Join(node.Dir, etcdGuard)
	if _, err := os.Lstat(path); err == nil {
		return
	}
	err := os.WriteFile(path, []byte(etcdGuardText), 0o600)
	s.node.NoteWrite(private.Key{}, etcdGuard, err)
	if err != nil {
		node.Logger.Warn("etcd would start empty on this data directory", "error", err)
	}
}
