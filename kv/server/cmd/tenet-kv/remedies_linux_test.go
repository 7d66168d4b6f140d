//go:build extended

package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/bbolt"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/snapshot"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/unblock"
	"github.com/tenet-go/tenet/replicated"
)

// remedies is tenet-kv's part of the table in internal/selftest/remedies.
var remedies = []remedy{
	{
		name:   "a full store",
		advice: []string{"the store is full and rejects writes: delete keys or raise its limit, then run etcdctl alarm disarm"},
		manual: []quote{{"etcd/runbooks.md", "delete keys or raise the limit, then run `etcdctl alarm disarm`"}},
		flags:  []string{"--quota-backend-bytes=8000000"},
		cause:  func(s *site) { fillStore(s.t, s.m[0].client()) },
		follow: func(s *site) {
			client := s.m[0].client()
			retryUntil(s.t, "the alarm is listed", func(ctx context.Context) error {
				list, err := client.AlarmList(ctx)
				if err == nil && len(list.Alarms) == 0 {
					return errors.New("there is none")
				}
				return err
			})
			_, err := client.Delete(s.ctx(), "large/", clientv3.WithPrefix())
			require.NoError(s.t, err)
			_, err = client.AlarmDisarm(s.ctx(), &clientv3.AlarmMember{})
			require.NoError(s.t, err)
			overwriteLargeKey(s, 1) // a small write may have fitted before
		},
		harmless: func(s *site) { overwriteLargeKey(s, 10) },
	},
	{
		name:   "a full table of roles",
		advice: []string{"delete users, roles or permissions"},
		cause: func(s *site) {
			var err error
			for i := 0; i < 10 && err == nil; i++ {
				err = addLargeRole(s, fmt.Sprint("role", i))
			}
			s.refused(err)
		},
		follow: func(s *site) {
			_, err := s.m[0].client().RoleDelete(s.ctx(), "role0")
			require.NoError(s.t, err)
			require.NoError(s.t, addLargeRole(s, "another"))
		},
		harmless: func(s *site) { require.NoError(s.t, addLargeRole(s, "role")) },
	},
	{
		name:   "a lost disk",
		advice: []string{"and start with an empty --data-dir and the settings that the last command prints"},
		manual: []quote{
			{"operate/membership.md", "To replace a member, remove it first, even if it has only lost its data."},
			{"etcd/runbooks.md", "To replace a member with a lost disk"},
		},
		cause: func(s *site) {
			s.kill(s.m[1])
			s.wipe(s.m[1])
			s.launch(s.m[1])
			retryUntil(s.t, "the member says that it waits", func(context.Context) error {
				if !strings.Contains(s.m[1].logged(), "Is its volume mounted?") {
					return errors.New("it has not")
				}
				return nil
			})
			s.kill(s.m[1])
		},
		follow:   replaceSecondMember,
		harmless: missAWrite,
	},
	{
		name:   "a lost disk, and the state existing",
		advice: []string{"is an initial member: if it has lost its data, run"},
		cause: func(s *site) {
			s.kill(s.m[1])
			s.wipe(s.m[1])
			s.failToStart(s.m[1], "--initial-cluster-state=existing")
		},
		follow: replaceSecondMember,
		harmless: func(s *site) {
			s.kill(s.m[1])
			s.launch(s.m[1], "--initial-cluster-state=existing")
			s.m[1].awaitReady()
		},
	},
	{
		name:   "a corrupt log",
		manual: []quote{{"etcd/runbooks.md", "After `repair` or `recover`, start the member with its usual flags."}},
		cause: func(s *site) {
			s.kill(s.m[1])
			segments, err := filepath.Glob(filepath.Join(s.m[1].dir, "log", "*.wal"))
			require.NoError(s.t, err)
			content, err := os.ReadFile(segments[0])
			require.NoError(s.t, err)
			content[3] ^= 0xff
			require.NoError(s.t, os.WriteFile(segments[0], content, 0o600))
			s.failToStart(s.m[1])
		},
		follow: func(s *site) {
			require.NoError(s.t, replicated.Repair(replicated.Config{Dir: s.m[1].dir}))
			s.start(s.m[1])
		},
	},
	{
		name:   "a lost majority",
		advice: []string{"if the majority is lost, restart with --force-new-cluster"},
		manual: []quote{{"etcd/runbooks.md", "stop all survivors, and start the most recent one with `--force-new-cluster`"}},
		cause: func(s *site) {
			s.kill(s.m...)
			s.launch(s.m[0])
			s.refused(trySnapshot(s))
		},
		follow: func(s *site) {
			forceFirstMember(s)
			saveSnapshot(s)
		},
		harmless: func(s *site) {
			s.kill(s.m...)
			s.start(s.m[0], s.m[1])
			saveSnapshot(s)
			s.start(s.m[2])
		},
	},
	{
		name:   "a corrupt record of a forced cluster",
		advice: []string{`run "tenet node unblock --dir DIR corrupt", and set the flag only to force a new cluster now`},
		cause: func(s *site) {
			forceAndGrow(s)
			s.overwrite(s.m[0], forcedFile)
			s.failToStart(s.m[0], "--force-new-cluster")
		},
		follow: func(s *site) {
			require.NoError(s.t, unblockCorrupt(s, s.m[0]))
			s.start(s.m[0])
		},
		// The flag has stayed in a unit file.
		harmless: func(s *site) {
			forceAndGrow(s)
			s.refused(unblockCorrupt(s, s.m[0]))
			s.launch(s.m[0], "--force-new-cluster")
			s.m[0].awaitReady()
		},
	},
	{
		name:   "a restore of a snapshot",
		advice: []string{"is not empty: choose another, or remove it"},
		manual: []quote{{"operate/backup.md", "Restore the same file for each, with **its own `--name`** and a new directory."}},
		cause: func(s *site) {
			saveSnapshot(s)
			s.write(s.m[0])
			s.kill(s.m...)
			s.refused(restoreSnapshot(s, s.m[0]))
		},
		follow: func(s *site) {
			s.wipe(s.m[0])
			s.m[1].dir += ".restored"
			s.m[2].dir += ".restored"
			restoreAndStart(s)
		},
		// The directory is the root of a new file system.
		harmless: func(s *site) {
			saveSnapshot(s)
			s.kill(s.m...)
			for _, m := range s.m {
				s.wipe(m)
				require.NoError(s.t, os.MkdirAll(filepath.Join(m.dir, "lost+found"), 0o700))
			}
			restoreAndStart(s)
		},
	},
	{
		name:   "a restore of etcdutl beside data, and the restore is kept",
		advice: []string{"to use the restore, move everything else away"},
		manual: []quote{{"etcd/runbooks.md", "has earlier data beside the restored `member`: remove one of the two"}},
		cause:  restoreBesideData,
		follow: func(s *site) {
			for _, m := range s.m {
				require.NoError(s.t, os.Rename(m.dir, m.dir+".old"))
				require.NoError(s.t, os.Mkdir(m.dir, 0o700))
				require.NoError(s.t, os.Rename(filepath.Join(m.dir+".old", "member"), filepath.Join(m.dir, "member")))
			}
			s.acknowledged = s.saved
			s.start(s.m...)
		},
		// After the import, etcd's files stay beside the member's data.
		harmless: func(s *site) {
			saveSnapshot(s)
			s.kill(s.m...)
			for _, m := range s.m {
				s.wipe(m)
				restoreAsEtcdutl(s, m)
			}
			s.start(s.m...)
		},
	},
	{
		name:   "a restore of etcdutl beside data, and the data is kept",
		manual: []quote{{"etcd/runbooks.md", "has earlier data beside the restored `member`: remove one of the two"}},
		cause:  restoreBesideData,
		follow: func(s *site) {
			for _, m := range s.m {
				s.delete(m, "member")
			}
			s.start(s.m...)
		},
	},
	{
		name:   "corrupt schemes of the peers",
		advice: []string{`run "tenet node unblock --dir DIR corrupt", and start with the current URLs in --initial-cluster`},
		cause: func(s *site) {
			stopWithSchemes(s)
			s.overwrite(s.m[1], "PEER-SCHEMES", "PEER-SCHEMES.copy")
			s.failToStart(s.m[1])
		},
		follow: func(s *site) {
			require.NoError(s.t, unblockCorrupt(s, s.m[1]))
			s.start(s.m[1])
		},
		harmless: func(s *site) {
			stopWithSchemes(s)
			s.overwrite(s.m[1], "PEER-SCHEMES")
			s.refused(unblockCorrupt(s, s.m[1]))
			s.start(s.m[1])
		},
	},
}

// A crash can leave the files of --peer-auto-tls in either state. Neither needs an operator.
func TestAnUnusableAutomaticCertificateIsReplaced(t *testing.T) {
	s := newSite(t, remedy{flags: []string{"--peer-auto-tls"}, https: true})
	s.kill(s.m...)
	s.overwrite(s.m[1], "fixtures/peer/cert.pem")
	s.delete(s.m[2], "fixtures/peer/key.pem")
	s.start(s.m...)
	s.checkArrival()
	require.FileExists(t, filepath.Join(s.m[1].dir, "fixtures", "peer", "cert.pem.damaged"))
	require.NotContains(t, s.m[0].logged(), "is unusable", "an intact certificate stays")
}

func overwriteLargeKey(s *site, times int) {
	client := s.m[0].client()
	for range times {
		_, err := client.Put(s.ctx(), "large/0", strings.Repeat("x", 1<<20))
		require.NoError(s.t, err)
	}
}

func addLargeRole(s *site, name string) error {
	client := s.m[0].client()
	if _, err := client.RoleAdd(s.ctx(), name); err != nil {
		return err
	}
	_, err := client.RoleGrantPermission(s.ctx(), name, strings.Repeat("k", 900<<10), "", clientv3.PermissionType(clientv3.PermRead))
	return err
}

func missAWrite(s *site) {
	s.kill(s.m[1])
	s.write(s.m[0])
	s.start(s.m[1])
}

// replaceSecondMember runs the commands that its error has printed.
func replaceSecondMember(s *site) {
	require.Contains(s.t, s.m[1].logged(), fmt.Sprintf("etcdctl member remove %x", s.ids[1]))
	s.write(s.m[0]) // waits for a leader
	_, err := s.m[0].client().MemberRemove(s.ctx(), s.ids[1])
	require.NoError(s.t, err)
	s.wipe(s.m[1])
	s.join(s.m[1])
}

func forceFirstMember(s *site) {
	s.kill(s.m...)
	s.launch(s.m[0], "--force-new-cluster")
	s.m[0].awaitReady()
}

// forceAndGrow leaves the first member stopped, after another has joined its forced cluster.
func forceAndGrow(s *site) {
	forceFirstMember(s)
	added := s.newMachine()
	s.join(added)
	s.write(added)
	s.checkHealth()
	s.kill(s.m[0])
}

// stopWithSchemes stops the second member once it has stored the schemes of its peers.
func stopWithSchemes(s *site) {
	retryUntil(s.t, "the schemes are stored", func(context.Context) error {
		_, first := os.Stat(filepath.Join(s.m[1].dir, "PEER-SCHEMES"))
		_, second := os.Stat(filepath.Join(s.m[1].dir, "PEER-SCHEMES.copy"))
		return errors.Join(first, second)
	})
	s.kill(s.m[1])
}

// unblockCorrupt is "tenet node unblock --yes corrupt".
func unblockCorrupt(s *site, m *etcdProcess) error {
	folder, err := disk.OS(m.dir)
	require.NoError(s.t, err)
	return unblock.Run(s.ctx(), unblock.Config{Folder: folder, Confirm: func(string) error { return nil }}, "corrupt")
}

// trySnapshot is "etcdctl snapshot save" at the first member.
func trySnapshot(s *site) error {
	s.snapshot = filepath.Join(s.t.TempDir(), "snapshot.db")
	s.saved = slices.Clone(s.acknowledged)
	config := clientv3.Config{Endpoints: []string{s.m[0].clientURL}}
	_, err := snapshot.SaveWithVersion(s.ctx(), zap.NewNop(), config, s.snapshot)
	return err
}

func saveSnapshot(s *site) { require.NoError(s.t, trySnapshot(s)) }

func restoreSnapshot(s *site, m *etcdProcess) error {
	command := []string{"snapshot", "restore", s.snapshot, "--bump-revision=1000000000", "--mark-compacted"}
	if code, out := output(s.ctx(), append(command, m.identity()...)...); code != 0 {
		return errors.New(out)
	}
	return nil
}

func restoreAndStart(s *site) {
	for _, m := range s.m {
		require.NoError(s.t, restoreSnapshot(s, m))
	}
	s.acknowledged = s.saved
	s.start(s.m...)
}

// restoreBesideData leaves all members stopped. The restore lacks the last write.
func restoreBesideData(s *site) {
	saveSnapshot(s)
	s.write(s.m[0])
	s.kill(s.m...)
	for _, m := range s.m {
		restoreAsEtcdutl(s, m)
		s.failToStart(m)
	}
}

// restoreAsEtcdutl writes the one file of "etcdutl snapshot restore" that the server reads.
func restoreAsEtcdutl(s *site, m *etcdProcess) {
	const checksumBytes = 32
	content, err := os.ReadFile(s.snapshot)
	require.NoError(s.t, err)
	require.NoError(s.t, os.RemoveAll(filepath.Join(m.dir, "member"))) // as etcd's runbooks do
	file := filepath.Join(m.dir, "member", "snap", "db")
	require.NoError(s.t, os.MkdirAll(filepath.Dir(file), 0o700))
	require.NoError(s.t, os.WriteFile(file, content[:len(content)-checksumBytes], 0o600))

	db, err := bbolt.Open(file, 0o600, nil)
	require.NoError(s.t, err)
	require.NoError(s.t, db.Update(func(tx *bbolt.Tx) error {
		_ = tx.DeleteBucket([]byte("members")) // the snapshot may have none
		put := func(bucket, key string, value []byte) {
			b, err := tx.CreateBucketIfNotExists([]byte(bucket))
			require.NoError(s.t, err)
			require.NoError(s.t, b.Put([]byte(key), value))
		}
		for i, peer := range s.m {
			put("members", fmt.Sprint(i+1), fmt.Appendf(nil, `{"id":%d,"name":%q,"peerURLs":[%q]}`, i+1, peer.name, peer.peerURL))
		}
		put("meta", "term", binary.BigEndian.AppendUint64(nil, 1))
		put("meta", "consistent_index", binary.BigEndian.AppendUint64(nil, uint64(len(s.m))))
		return nil
	}))
	require.NoError(s.t, db.Close())
}
