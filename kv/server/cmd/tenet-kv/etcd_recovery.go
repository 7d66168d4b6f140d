package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/kv/server/internal/etcdsnapshot"
	"github.com/tenet-go/tenet/replicated"
)

// adoptRestored converts the data directory if "etcdutl snapshot restore" has
// created it. As in etcd, the members are those that etcdutl was given.
func (e *etcdFlags) adoptRestored(ctx context.Context) error {
	members, err := etcdsnapshot.RestoredMembers(e.dir())
	if err != nil {
		return errors.Join(e.holdsEtcdData(), err)
	} else if len(members) == 0 {
		return nil
	}
	restored := bootstrap{dataDir: e.dir()}
	for _, m := range members {
		restored.token += fmt.Sprintf("%x ", m.ID) // etcdutl derives the IDs from its token
		for _, url := range m.PeerURLs {
			restored.initialCluster += m.Name + "=" + url + ","
		}
		if m.Name == e.name || len(members) == 1 {
			restored.name = m.Name
		}
	}
	if restored.name == "" {
		return fmt.Errorf("--name is %q, expected one of the members restored in %s: %s", e.name, e.dir(), strings.TrimSuffix(restored.initialCluster, ","))
	}
	node, err := restored.nodeConfig()
	if err != nil {
		return err
	}
	node.Logger = e.config.Node.Logger
	summary, err := etcdsnapshot.Adopt(ctx, node)
	if err != nil {
		return fmt.Errorf("import etcd's files in --data-dir %s: %w", e.dir(), err)
	}
	node.Logger.Info("imported what etcdutl has restored; the subdirectory member.imported can be deleted", "revision", summary.Revision, "keys", summary.Keys)
	return nil
}

// forceNewCluster makes this member the only one. It changes nothing if that is
// so already, and completes an earlier call that was interrupted.
func (e *etcdFlags) forceNewCluster() error {
	node := replicated.Config{Dir: e.dir(), Logger: e.config.Node.Logger}
	left, err := replicated.Inspect(node)
	if err != nil {
		return err
	}
	node.Logger.Warn("--force-new-cluster removes all other members at every start: remove the flag before you add any")
	hasOthers := func(g replicated.GroupLeft) bool {
		return slices.ContainsFunc(g.Members, func(m replicated.MemberStatus) bool { return m.ID != left.Node })
	}
	if len(left.Nodes) == 1 && left.Restored && !left.Joined() && !slices.ContainsFunc(left.Groups, hasOthers) {
		return nil
	}
	return replicated.Recover(node)
}
