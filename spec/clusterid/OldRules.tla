------------------------------ MODULE OldRules ------------------------------
(***************************************************************************)
(* The rules of release 234cdcbd, for the counterexamples that README.md   *)
(* lists. They were transcribed from its packages host/internal/rank and   *)
(* internal/roster, as far as they differ from Rules.tla in those stories. *)
(* No test compares them with that code.                                   *)
(***************************************************************************)
EXTENDS Rules

Superseded(c, R) == ~Led(R, c) /\ \E r \in R : r.quorum /\ r.cluster.origin # Founded

\* An empty node waited whenever it reached two clusters.
OldEnroll(f, R) ==
    LET members == {r \in R : Exists(r.cluster) /\ ~Superseded(r.cluster, R)}
        cluster == First(members).cluster
        action == IF f.self.id \in cluster.nodes THEN "Found" ELSE "Join"
    IN IF members = {} THEN Found(f, R)
       ELSE IF \/ \E r \in R : r.name = f.self.name
               \/ \E r \in members : ~Equal(r.cluster, cluster)
            THEN [Do("Wait") EXCEPT !.met = cluster]
       ELSE [Do(action) EXCEPT !.met = cluster, !.peers = Places(members)]

\* A node that had never served left its cluster only for a restored or recovered one.
Relevant(f, R) == {r \in R : r.cluster.origin # Founded \/ Equal(r.cluster, f.self.cluster)}

OldEnter(f, R) ==
    IF ~Exists(f.self.cluster) THEN OldEnroll(f, R)
    ELSE IF f.removed /\ ~f.outdated /\ Led(R, f.self.cluster) THEN Do("Erase")
    ELSE Enter(f, Relevant(f, R))

Outranks(f, r) ==
    \/ Recoveries(r) > Recoveries(f.self)
    \/ Recoveries(r) = Recoveries(f.self) /\ r.founded < f.self.founded

ShowsLostDisk(f, R, r) ==
    /\ r.id \in f.members
    /\ KnewOtherDirectory(r, f.self)
    /\ r.founded <= f.created
    /\ f.self.cluster.origin \in {Founded, r.cluster.origin}
    /\ ~Replaces(f, R, r)

\* One report was enough, from a node at any address.
YieldsTo(f, R, r) ==
    IF ~MayHaveData(f, R)
    THEN ~Replaces(f, R, r) /\ (Established(r.cluster) \/ KnewOtherDirectory(r, f.self))
    ELSE \/ ShowsLostDisk(f, R, r)
         \/ /\ f.self.cluster.origin = Founded \/ f.self.quorum
            /\ Outranks(f, r)
            /\ r.quorum

\* A clone did not store what it had found. A caller that was gone counted for nothing,
\* so notify stands for a refused handshake here, which only the history records.
OldAdmit(f, all) ==
    LET R == {r \in all : ~r.stale}
        foreign == {r \in R : IsForeign(f, r)}
        conflicts(r) == (f.empty \/ IsMember(f, r) \/ r.expects) /\ ~Misdirected(f, R, r)
        prevailing == {r \in foreign : (r.name # 0 \/ conflicts(r)) /\ YieldsTo(f, R, r)}
        rejecting == Rejecting(f, R, foreign)
    IN IF Original(f, R) # 0 THEN Stop("clone")
       ELSE IF prevailing # {} THEN [GiveWay(f, prevailing) EXCEPT !.yieldedTo = Places(prevailing)]
       ELSE IF IsMajority(f.members, IDs(rejecting)) THEN [Stop("rejected") EXCEPT !.rejectedBy = rejecting]
       ELSE IF StillYields(f, R) /\ ~\E r \in R : Remembers(f, r) THEN Stop("still yields")
       ELSE [Do("Serve") EXCEPT !.notify = Places({r \in foreign : r.listed})]

OldDecide(f, R) ==
    CASE f.stage = "Entering" -> OldEnter(f, R)
      [] f.stage = "Arriving" -> Do("Serve")
      [] f.stage = "Replicating" -> CheckLog(f, Relevant(f, R))
      [] OTHER -> OldAdmit(f, R)
=============================================================================
