-------------------------- MODULE MultiPaxosRules --------------------------
(***************************************************************************)
(* The rules of Multi-Paxos (Lamport, "Paxos Made Simple", section 3) with *)
(* flexible quorums, crashes, compaction and membership changes. As in     *)
(* "Stoppable Paxos" (Lamport, Malkhi and Zhou), a configuration is a      *)
(* value in the log, and a ballot proposes nothing after it.               *)
(*                                                                         *)
(* A write takes effect here when it is synced: one that a crash loses has *)
(* never happened. Messages are never removed, so they may be lost,        *)
(* duplicated and reordered. Proof.tla proves Agreement and Validity.      *)
(***************************************************************************)
EXTENDS Naturals

CONSTANTS
    Node, Ballot, Slot, \* ballot 0 and slot 0 stand for "none"
    Value,              \* commands, no-ops and configurations
    Owner,              \* Owner[b] is the only node that may lead ballot b
    First,              \* the initial configuration
    Follows,            \* <<c, v>>: v is a configuration that may replace c
    Quorum,
    Phase1, Phase2      \* Phase1[c]: the phase 1 quorums of configuration c

ASSUME Ballot \subseteq Nat /\ 0 \in Ballot /\ Owner \in [Ballot -> Node]
ASSUME Slot \subseteq Nat /\ 0 \in Slot
ASSUME First \in Value /\ Follows \subseteq Value \X Value
ASSUME Quorum \subseteq SUBSET Node
ASSUME Phase1 \in [Value -> SUBSET Quorum]
ASSUME Phase2 \in [Value -> SUBSET Quorum]
\* Quorums of one phase, or of different configurations, need not intersect.
ASSUME \A c \in Value : \A P \in Phase1[c], Q \in Phase2[c] : P \cap Q # {}

VARIABLES
    \* In the memory of each node:
    ballot,     \* the highest ballot that it has joined
    known,      \* it has learned all slots up to this one
    config,     \* the configuration of the slot after these
    leading,    \* the nodes that may propose in their ballot
    last,       \* if it is leading: it proposes in the slot after this one
    \* On the disk of each node:
    promised,   \* it votes in no lower ballot
    log,        \* its last vote for each slot
    base,       \* it has discarded its votes up to this slot
    \* Messages:
    requests,   \* the values that were submitted
    promises,   \* phase 1b: an acceptor has reported all its votes after `base`
    reports,    \* phase 1b: these votes
    proposals,  \* phase 2a; the field `config` is history, no guard reads it
    votes,      \* phase 2b
    decisions,  \* passed on as commit indexes and snapshots, also through disks
    \* History:
    learned     \* all <<slot, value>> that any node has ever applied

role     == <<leading, last>>
prefix   == <<known, config>>
disk     == <<promised, log, base>>
phase1   == <<promises, reports>>
messages == <<requests, phase1, proposals, votes, decisions>>
vars     == <<ballot, prefix, role, disk, messages, learned>>

Entry == [bal : Ballot, slot : Slot, val : Value, config : Value]

TypeOK ==
    /\ ballot \in [Node -> Ballot] /\ promised \in [Node -> Ballot]
    /\ known \in [Node -> Slot] /\ config \in [Node -> Value]
    /\ leading \subseteq Node /\ last \in [Node -> Slot]
    /\ log \subseteq [node : Node, slot : Slot, voted : Ballot, val : Value]
    /\ base \in [Node -> Slot]
    /\ requests \subseteq Value
    /\ promises \subseteq [node : Node, bal : Ballot, base : Slot]
    /\ reports \subseteq
         [node : Node, bal : Ballot, slot : Slot, voted : Ballot, val : Value]
    /\ proposals \subseteq Entry /\ decisions \subseteq Entry
    /\ votes \subseteq [node : Node, bal : Ballot, slot : Slot]
    /\ learned \subseteq Slot \X Value

Init ==
    /\ ballot = [n \in Node |-> 0] /\ promised = [n \in Node |-> 0]
    /\ known = [n \in Node |-> 0] /\ config = [n \in Node |-> First]
    /\ leading = {} /\ last = [n \in Node |-> 0]
    /\ log = {} /\ base = [n \in Node |-> 0]
    /\ requests = {} /\ promises = {} /\ reports = {} /\ proposals = {}
    /\ votes = {} /\ decisions = {} /\ learned = {}

\* The configuration after a slot that has configuration c and value v.
After(c, v) == IF <<c, v>> \in Follows THEN v ELSE c

\* Slot s was decided in ballot b or earlier. A node in ballot b reports this
\* of the slots that it has learned.
Decided(b, s) == \E d \in decisions : d.slot = s /\ d.bal <= b

\* The leader of b may send v for slot s: as its proposal, or as a decided
\* value that a follower lacks.
Offered(b, s, v) ==
    \/ \E p \in proposals : p.slot = s /\ p.bal = b /\ p.val = v
    \/ \E d \in decisions : d.slot = s /\ d.bal <= b /\ d.val = v

Voted(Q, b, s) == \A n \in Q : [node |-> n, bal |-> b, slot |-> s] \in votes

-----------------------------------------------------------------------------
\* Proposers

\* A client submits a command or a configuration, or a leader a no-op.
Request(v) ==
    /\ requests' = requests \cup {v}
    /\ UNCHANGED <<ballot, prefix, role, disk, learned>>
    /\ UNCHANGED <<phase1, proposals, votes, decisions>>

\* Phase 1a: node n starts ballot b, for all slots that it has not learned.
Campaign(n, b) ==
    /\ Owner[b] = n
    /\ b > ballot[n]
    /\ ballot' = [ballot EXCEPT ![n] = b]
    /\ leading' = leading \cup {n}
    /\ last' = [last EXCEPT ![n] = known[n]]
    /\ UNCHANGED <<prefix, disk, messages, learned>>

\* Node n joins ballot b as a follower, or steps down in its own ballot.
Follow(n, b) ==
    /\ b >= ballot[n]
    /\ ballot' = [ballot EXCEPT ![n] = b]
    /\ leading' = leading \ {n}
    /\ UNCHANGED <<prefix, last, disk, messages, learned>>

\* The promises of Q for ballot b cover slot s.
Covered(Q, b, s) ==
    \A n \in Q : \E m \in promises : m.node = n /\ m.bal = b /\ m.base < s

\* Value v has a reported vote that is at least as high as all those of Q. If Q
\* reports none, v may be any submitted value.
Highest(Q, b, s, v) ==
    LET found == {r \in reports : r.slot = s /\ r.bal = b} IN
    \/ \E h \in found :
         h.val = v /\ \A r \in found : r.node \in Q => r.voted <= h.voted
    \/ v \in requests /\ \A r \in found : r.node \notin Q

\* Phase 2a: node n proposes v in its next slot. Its own promise is on disk, so
\* it cannot start this ballot again. A new configuration ends the ballot.
Propose(n, s, v) ==
    /\ n \in leading
    /\ promised[n] >= ballot[n]
    /\ s = last[n] + 1
    /\ \E Q \in Phase1[config[n]] :
         Covered(Q, ballot[n], s) /\ Highest(Q, ballot[n], s, v)
    /\ proposals' = proposals \cup
         {[bal |-> ballot[n], slot |-> s, val |-> v, config |-> config[n]]}
    /\ last' = [last EXCEPT ![n] = s]
    /\ leading' = IF <<config[n], v>> \in Follows THEN leading \ {n}
                  ELSE leading
    /\ UNCHANGED <<ballot, prefix, disk, learned>>
    /\ UNCHANGED <<requests, phase1, votes, decisions>>

-----------------------------------------------------------------------------
\* Acceptors. They need no configuration: proposers know whose responses count.

\* The promise of a ballot that node n has joined reaches its disk.
Promise(n, b) ==
    /\ b > promised[n]
    /\ b <= ballot[n]
    /\ promised' = [promised EXCEPT ![n] = b]
    /\ UNCHANGED <<ballot, prefix, role, log, base, messages, learned>>

\* Phase 1b: node n sends its promise and the votes that it still has.
Report(n, b) ==
    /\ b = promised[n]
    /\ promises' = promises \cup {[node |-> n, bal |-> b, base |-> base[n]]}
    /\ reports' = reports \cup
         {[node |-> n, bal |-> b, slot |-> e.slot, voted |-> e.voted,
           val |-> e.val] : e \in {x \in log : x.node = n}}
    /\ UNCHANGED <<ballot, prefix, role, disk, learned>>
    /\ UNCHANGED <<requests, proposals, votes, decisions>>

\* Phase 2b: a vote reaches the disk of node n, and may be counted from then on.
Vote(n, b, s, v) ==
    /\ b = promised[n]
    /\ Offered(b, s, v)
    /\ log' = {e \in log : e.node # n \/ e.slot # s}
                \cup {[node |-> n, slot |-> s, voted |-> b, val |-> v]}
    /\ votes' = votes \cup {[node |-> n, bal |-> b, slot |-> s]}
    /\ UNCHANGED <<ballot, prefix, role, promised, base, learned>>
    /\ UNCHANGED <<requests, phase1, proposals, decisions>>

\* Node n discards its votes up to slot s. The code has a snapshot of these
\* slots, which it needs for progress but not for safety.
Compact(n, s) ==
    /\ s > base[n]
    /\ base' = [base EXCEPT ![n] = s]
    /\ log' = {e \in log : e.node # n \/ e.slot > s}
    /\ UNCHANGED <<ballot, prefix, role, promised, messages, learned>>

-----------------------------------------------------------------------------
\* Learners

\* Node n applies the value that its ballot offers for the next slot. Either it
\* was told that the slot is decided, or it counts a quorum and decides it.
Learn(n, s, v) ==
    /\ s = known[n] + 1
    /\ Offered(ballot[n], s, v)
    /\ \/ Decided(ballot[n], s)
       \/ \E Q \in Phase2[config[n]] : Voted(Q, ballot[n], s)
    /\ decisions' = IF Decided(ballot[n], s) THEN decisions ELSE decisions \cup
         {[bal |-> ballot[n], slot |-> s, val |-> v, config |-> config[n]]}
    /\ learned' = learned \cup {<<s, v>>}
    /\ known' = [known EXCEPT ![n] = s]
    /\ config' = [config EXCEPT ![n] = After(@, v)]
    /\ leading' = IF <<config[n], v>> \in Follows THEN leading \ {n}
                  ELSE leading
    /\ UNCHANGED <<ballot, last, disk, requests, phase1, proposals, votes>>

\* Node n loads a snapshot of slot s with configuration c, from a leader or from
\* its own disk.
Restore(n, s, c) ==
    /\ \E d \in decisions :
         d.slot = s /\ d.bal <= ballot[n] /\ c = After(d.config, d.val)
    /\ known' = [known EXCEPT ![n] = s]
    /\ config' = [config EXCEPT ![n] = c]
    /\ leading' = leading \ {n}
    /\ UNCHANGED <<ballot, last, disk, messages, learned>>

\* Node n loses its memory. It recovers with Restore and Learn.
Crash(n) ==
    /\ ballot' = [ballot EXCEPT ![n] = promised[n]]
    /\ known' = [known EXCEPT ![n] = 0]
    /\ config' = [config EXCEPT ![n] = First]
    /\ leading' = leading \ {n}
    /\ UNCHANGED <<last, disk, messages, learned>>

Next ==
    \/ \E v \in Value : Request(v)
    \/ \E n \in Node, b \in Ballot :
         Campaign(n, b) \/ Follow(n, b) \/ Promise(n, b) \/ Report(n, b)
    \/ \E n \in Node, s \in Slot, v \in Value :
         Propose(n, s, v) \/ Learn(n, s, v) \/ Restore(n, s, v)
    \/ \E n \in Node, b \in Ballot, s \in Slot, v \in Value : Vote(n, b, s, v)
    \/ \E n \in Node, s \in Slot : Compact(n, s)
    \/ \E n \in Node : Crash(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* No two nodes ever apply different values in one slot.
Agreement == \A <<s, v>> \in learned, <<t, w>> \in learned : s = t => v = w

\* Only submitted values are applied.
Validity == \A <<s, v>> \in learned : v \in requests
=============================================================================
