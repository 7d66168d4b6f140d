package server

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/member"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// memberRecord is what the metadata table stores about a member. Membership
// itself is in the log.
type memberRecord struct {
	Name       string   `json:"name,omitempty"` // "" until the member has started
	PeerURLs   []string `json:"peer_urls,omitempty"`
	ClientURLs []string `json:"client_urls,omitempty"`
	// Promote means that the member was added as a voter, and is a learner only
	// until it has caught up.
	Promote bool `json:"promote,omitempty"`
	// SharedCA means that the member's peer port accepts client certificates.
	SharedCA bool `json:"shared_ca,omitempty"`
}

// lastAddedKey is the metadata key of the last ID that MemberAdd has assigned.
const lastAddedKey = "member/last"

// claimKey is the metadata key of the ID that MemberAdd is adding at an address.
func claimKey(address string) string { return "adding/" + address }

const memberPrefix = "member/"

func memberKey(id machine.NodeID) string { return fmt.Sprint(memberPrefix, uint64(id)) }

func readMember(t *meta.Table, id machine.NodeID) (r memberRecord, found bool) {
	err := json.Unmarshal([]byte(t.Get(memberKey(id))), &r)
	return r, err == nil
}

func (r memberRecord) encode() string {
	text, _ := json.Marshal(r) // it has only strings and booleans
	return string(text)
}

// updateMember changes a member's record.
func (s *Server) updateMember(ctx context.Context, id machine.NodeID, change func(*memberRecord)) error {
	return s.updateMetadata(ctx, func(t *meta.Table) (meta.Changes, error) {
		r, _ := readMember(t, id) // a missing record is created
		change(&r)
		return meta.Changes{memberKey(id): r.encode()}, nil
	})
}

// describeSelf sets the fields that a member's own configuration decides.
func (s *Server) describeSelf(r *memberRecord) {
	r.Name, r.ClientURLs, r.SharedCA = s.config.Name, s.config.ClientURLs, s.keyring.shared
	// The configured URLs may predate a MemberUpdate. They also apply while this
	// node is not a member, and so has no address.
	if m, _ := s.findMember(uint64(s.config.Node.ID)); !reaches(r.PeerURLs, m.Address) {
		r.PeerURLs = s.config.PeerURLs
	}
}

// reaches reports whether peer URLs are those of address. They may be outdated,
// because members can also be changed through the peer port.
func reaches(urls []string, address string) bool {
	a, err := member.Address(urls)
	return err == nil && a == address
}

// publish replicates this member's record, and promotes the member if it was
// added as a voter. It retries until it succeeds or the server stops.
func (s *Server) publish() {
	for s.tryPublish() != nil {
		if !s.pause(s.config.Node.ElectionTimeout) {
			return
		}
	}
}

func (s *Server) tryPublish() error {
	if err := s.Ready(s.running); err != nil {
		return err
	}
	if err := s.promoteSelf(); err != nil {
		return err
	}
	if err := s.publishLegacyID(); err != nil {
		return err
	}
	if s.config.named() {
		if err := s.forgetFormerMembers(); err != nil {
			return err
		}
	}
	return s.updateMember(s.running, s.config.Node.ID, func(r *memberRecord) {
		s.describeSelf(r)
		r.Promote = false
	})
}

func (s *Server) promoteSelf() error {
	if r, _ := readMember(s.meta.Table(), s.config.Node.ID); r.Promote { // false without a record
		return s.node.Promote(s.running, s.config.Node.ID)
	}
	return nil
}

// members returns the members in the local state, for a response. A founder has no
// peer URL until it has started, and etcd's clients reject unknownScheme.
func (s *Server) members() []*pb.Member { return s.membersWith(s.assumedScheme) }

// membersWith takes the scheme for the address of a member that has no peer URL.
func (s *Server) membersWith(scheme func(address string) string) (all []*pb.Member) {
	table := s.meta.Table()
	node, _ := s.node.Status() // the members are always set
	for _, m := range node.Members {
		r, found := readMember(table, m.ID)
		if m.ID == s.config.Node.ID {
			s.describeSelf(&r)
		} else if !found {
			r = memberRecord{Name: defaultName(m.ID), ClientURLs: s.config.endpointURLs(m.ID)}
		}
		if !reaches(r.PeerURLs, m.Address) {
			r.PeerURLs = []string{scheme(m.Address) + "://" + m.Address}
		}
		if m.Kind == replicated.Witness.String() {
			r.ClientURLs = nil
		}
		all = append(all, &pb.Member{ID: uint64(m.ID), Name: r.Name, PeerURLs: r.PeerURLs, ClientURLs: r.ClientURLs, IsLearner: isLearner(node, m.ID)})
	}
	return all
}

func (s *Server) findMember(id uint64) (replicated.Member, bool) {
	for _, m := range s.node.Members() {
		if uint64(m.ID) == id {
			return m, true
		}
	}
	return replicated.Member{}, false
}

// isLearner reports whether the cluster cannot rely on the vote of a node. Until
// a promotion is complete, it still needs a majority of the earlier voters.
func isLearner(node replicated.Status, id machine.NodeID) bool {
	return !slices.ContainsFunc(node.Members, func(m replicated.MemberStatus) bool {
		return m.ID == id && m.Kind != replicated.Learner.String() && !m.Promoting
	})
}

func (s cluster) MemberList(ctx context.Context, r *pb.MemberListRequest) (*pb.MemberListResponse, error) {
	if err := s.read(ctx, !r.Linearizable, func(*kv.State) {}); err != nil {
		return nil, err
	}
	return &pb.MemberListResponse{Header: s.header(s.revision()), Members: s.members()}, nil
}

// reconfigure runs an administrator's change of the membership, between two
// linearizable reads. Changes through one server run one at a time.
func (s *Server) reconfigure(ctx context.Context, change func(context.Context) error) error {
	if err := s.administrator(ctx); err != nil {
		return err
	}
	ctx, cancel := s.limited(ctx)
	defer cancel()
	select {
	case s.reconfiguring <- struct{}{}:
		defer func() { <-s.reconfiguring }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if err := s.catchUp(ctx); err != nil {
		return err
	}
	if err := change(ctx); errors.Is(err, replicated.ErrMembers) {
		return status.Error(codes.FailedPrecondition, err.Error())
	} else if err != nil {
		return blame(ctx, err)
	}
	_ = s.catchUp(ctx) // the change is done, and may have removed this member
	return nil
}

// freeAddress returns the address of peer URLs, unless a member other than id
// has one of them.
func (s *Server) freeAddress(urls []string, id uint64) (string, error) {
	address, err := member.Address(urls)
	if err != nil {
		return "", rpctypes.ErrGRPCMemberBadURLs
	}
	for _, m := range s.members() {
		if m.ID != id && (reaches(m.PeerURLs, address) || slices.ContainsFunc(urls, func(u string) bool { return slices.Contains(m.PeerURLs, u) })) {
			return "", rpctypes.ErrGRPCPeerURLExist
		}
	}
	return address, nil
}

// MemberAdd adds a learner under a new ID. Unless a learner was requested, the
// member promotes itself when it has started and caught up, so that a member
// that never starts cannot cost the cluster its quorum.
func (s cluster) MemberAdd(ctx context.Context, r *pb.MemberAddRequest) (*pb.MemberAddResponse, error) {
	added := replicated.Member{Kind: replicated.Learner}
	err := s.reconfigure(ctx, func(ctx context.Context) (err error) {
		err = s.updateMetadata(ctx, func(t *meta.Table) (_ meta.Changes, err error) {
			if added.Address, err = s.freeAddress(r.PeerURLs, 0); err != nil {
				return nil, err
			}
			if limit := s.config.MaxLearners; r.IsLearner && limit != 0 && s.countLearners(t) >= limit {
				return nil, rpctypes.ErrGRPCTooManyLearners
			}
			last, _ := strconv.ParseUint(t.Get(lastAddedKey), 10, 32) // 0 at first
			for taken := true; taken; last = uint64(added.ID) {
				added.ID = max(machine.NodeID(last+1), member.FirstAddedID)
				_, taken = s.findMember(uint64(added.ID))
			}
			record := memberRecord{PeerURLs: r.PeerURLs, Promote: !r.IsLearner}
			id := strconv.FormatUint(last, 10)
			return meta.Changes{lastAddedKey: id, claimKey(added.Address): id, memberKey(added.ID): record.encode()}, nil
		})
		if err != nil {
			return err
		}
		return s.addClaimed(ctx, added)
	})
	if err != nil {
		return nil, err
	}
	return &pb.MemberAddResponse{
		Header: s.header(s.revision()), Members: s.members(),
		Member: &pb.Member{ID: uint64(added.ID), PeerURLs: r.PeerURLs, IsLearner: r.IsLearner},
	}, nil
}

// countLearners leaves out the members that were added as voters.
func (s *Server) countLearners(t *meta.Table) (n int) {
	for _, m := range s.node.Members() {
		if r, _ := readMember(t, m.ID); m.Kind == replicated.Learner && !r.Promote {
			n++
		}
	}
	return n
}

// addClaimed adds a member that has claimed its address. Requests at different
// servers can all find an address free. The last claim wins, so that a request
// that was abandoned blocks no later one, and the other members are removed
// again. Releasing the claim changes the table, so a request that has not yet
// made its claim checks the address again.
func (s *Server) addClaimed(ctx context.Context, m replicated.Member) error {
	if err := s.node.Add(ctx, m); err != nil {
		return err
	}
	won := false
	err := s.updateMetadata(ctx, func(t *meta.Table) (meta.Changes, error) {
		if won = t.Get(claimKey(m.Address)) == strconv.FormatUint(uint64(m.ID), 10); won {
			return meta.Changes{claimKey(m.Address): ""}, nil
		}
		return meta.Changes{memberKey(m.ID): ""}, nil
	})
	if err != nil || won {
		return err
	}
	return cmp.Or(s.node.Remove(ctx, m.ID), rpctypes.ErrGRPCPeerURLExist)
}

func (s cluster) MemberRemove(ctx context.Context, r *pb.MemberRemoveRequest) (*pb.MemberRemoveResponse, error) {
	err := s.reconfigure(ctx, func(ctx context.Context) error {
		m, found := s.findMember(r.ID)
		if !found {
			return rpctypes.ErrGRPCMemberNotFound
		}
		if err := s.checkQuorumWithout(m.ID); err != nil {
			return err
		}
		if err := s.node.Remove(ctx, m.ID); err != nil {
			return err
		}
		// If this fails, the leftover keys are never read.
		_ = s.updateMetadata(ctx, func(*meta.Table) (meta.Changes, error) {
			return meta.Changes{memberKey(m.ID): "", alarmKey(r.ID, pb.AlarmType_NOSPACE): ""}, nil
		})
		return nil
	})
	if err != nil {
		return nil, err
	}
	return &pb.MemberRemoveResponse{Header: s.header(s.revision()), Members: s.members()}, nil
}

// checkQuorumWithout returns etcd's error if this member is not connected to a
// majority of the voters other than id. The leader would wait for one instead.
func (s *Server) checkQuorumWithout(id machine.NodeID) error {
	node, err := s.node.Status()
	if err != nil {
		return err
	}
	voters, down := 0, 0
	for _, m := range s.node.Members() {
		if m.ID != id && m.Kind != replicated.Learner {
			if voters++; slices.ContainsFunc(node.Peers, func(p replicated.PeerStatus) bool { return p.ID == m.ID && !p.Connected }) {
				down++
			}
		}
	}
	if voters == 0 {
		return rpctypes.ErrGRPCMemberNotEnoughStarted
	} else if 2*down >= voters {
		return rpctypes.ErrGRPCUnhealthy
	}
	return nil
}

func (s cluster) MemberUpdate(ctx context.Context, r *pb.MemberUpdateRequest) (*pb.MemberUpdateResponse, error) {
	err := s.reconfigure(ctx, func(ctx context.Context) error {
		m, found := s.findMember(r.ID)
		if !found {
			return rpctypes.ErrGRPCMemberNotFound
		}
		address, err := s.freeAddress(r.PeerURLs, r.ID)
		if err == nil && address != m.Address {
			err = s.node.SetAddress(ctx, m.ID, address)
		}
		if err != nil {
			return err
		}
		return s.updateMember(ctx, m.ID, func(record *memberRecord) { record.PeerURLs = r.PeerURLs })
	})
	if err != nil {
		return nil, err
	}
	return &pb.MemberUpdateResponse{Header: s.header(s.revision()), Members: s.members()}, nil
}

func (s cluster) MemberPromote(ctx context.Context, r *pb.MemberPromoteRequest) (*pb.MemberPromoteResponse, error) {
	err := s.reconfigure(ctx, func(ctx context.Context) error {
		switch m, found := s.findMember(r.ID); {
		case !found:
			return rpctypes.ErrGRPCMemberNotFound
		case m.Kind != replicated.Learner:
			return rpctypes.ErrGRPCMemberNotLearner
		case !s.caughtUp(ctx, m):
			return rpctypes.ErrGRPCLearnerNotReady
		default:
			return s.node.Promote(ctx, m.ID)
		}
	})
	if err != nil {
		return nil, err
	}
	return &pb.MemberPromoteResponse{Header: s.header(s.revision()), Members: s.members()}, nil
}

// caughtUp reports whether a member is running and has 90 % of the log, which is
// etcd's condition for a promotion.
func (s *Server) caughtUp(ctx context.Context, m replicated.Member) bool {
	ctx, cancel := context.WithTimeout(ctx, 2*s.config.Node.ElectionTimeout)
	defer cancel()
	c := s.config.Node
	own, ownErr := s.node.Status()
	its, err := replicated.FetchStatus(ctx, m.Address, replicated.ClientConfig{Cluster: c.Cluster, TLS: c.TLS, Network: c.Network})
	return ownErr == nil && err == nil && its.ID == m.ID && its.Last >= own.Committed-own.Committed/10
}

func (s cluster) MoveLeader(ctx context.Context, r *pb.MoveLeaderRequest) (*pb.MoveLeaderResponse, error) {
	err := s.reconfigure(ctx, func(ctx context.Context) error {
		if leader, _ := s.node.Leader(); leader != s.config.Node.ID {
			return rpctypes.ErrGRPCNotLeader
		}
		m, found := s.findMember(r.TargetID)
		if !found || m.Kind != replicated.Voter {
			return rpctypes.ErrGRPCBadLeaderTransferee
		}
		return s.node.Transfer(ctx, m.ID)
	})
	if err != nil {
		return nil, err
	}
	return &pb.MoveLeaderResponse{Header: s.header(s.revision())}, nil
}
