-------------------------- MODULE PaxosCommitRules --------------------------
(***************************************************************************)
(* Paxos Commit for any number of nodes, transactions and ballots, with    *)
(* crashes and forgetting. Proof.tla proves the properties at the end.     *)
(*                                                                         *)
(* The Paxos instances of a transaction share their ballots and messages,  *)
(* so the rules keep only the outcome that their values imply. Messages    *)
(* stay in sets, so they may be lost, repeated or delayed. Coordinators,   *)
(* acceptors and leaders take a step when its record is synced: a crash    *)
(* before that loses the step, so no message may reveal it earlier.        *)
(***************************************************************************)
EXTENDS Naturals
CONSTANTS Node, Quorum, Tx, Ballot, Owner
ASSUME Quorum \subseteq SUBSET Node /\ \A P, Q \in Quorum : P \cap Q # {}
ASSUME Ballot \subseteq Nat /\ 0 \in Ballot /\ Owner \in [Ballot -> Node]

Outcome == {"committed", "aborted"}
Mode == {"reading", "writing"}
Record == {"prepared", "committed", "aborted", "forgotten"}
State == Mode \cup Record

VARIABLES
    enlisted,  \* clients: <<p, t, mode>>, p has a branch of t
    closed,    \* clients: the transactions whose commit was requested
    active,    \* coordinator, memory: transactions without a record
    open,      \* coordinator, disk: transactions that may need the acceptors
    branch,    \* participant, memory: <<t, state>>
    unsynced,  \* participant: records that are written but not synced
    stored,    \* participant, disk: <<t, state>>
    claimed,   \* leader, disk: its ballots; only the highest is stored
    fresh,     \* leader, memory: its ballots that have no proposal yet
    promised,  \* acceptor, disk: <<t, b>>; only the highest b is stored
    accepted,  \* acceptor, disk: <<t, b, outcome>>; likewise
    gone,      \* acceptor, disk: the forgotten transactions, as a horizon
    begun,     \* message <<c, t>>: the ID t, which names its coordinator c
    votes,     \* message <<n, t>>: yes in ballot 0 of the instance of n
    promises,  \* message <<a, t, b>>: phase 1b, together with ...
    reports,   \* ... <<a, t, b, c, outcome>>: a had accepted this in ballot c
    proposals, \* message <<t, b, outcome>>: phase 2a
    accepts,   \* message <<a, t, b, outcome>>: phase 2b
    decisions, \* message <<t, outcome>>
    acks,      \* message <<p, t>>
    behind,    \* message: the transactions behind a coordinator's horizon
    answered,  \* history: <<t, outcome>> was reported to a client
    applied    \* history: <<p, t, how>> was reported to the application at p

clients == <<enlisted, closed>>
coordinators == <<active, open, begun, behind>>
branches == <<branch, unsynced, stored>>
leaders == <<claimed, fresh, proposals>>
acceptors == <<promised, accepted, gone, promises, reports, accepts>>
paxos == <<leaders, acceptors>>
replies == <<votes, acks>>
results == <<decisions, answered, applied>>
vars == <<clients, coordinators, branches, paxos, replies, results>>

TypeOK ==
    /\ enlisted \subseteq Node \X Tx \X Mode /\ closed \subseteq Tx
    /\ active \in [Node -> SUBSET Tx] /\ open \in [Node -> SUBSET Tx]
    /\ branch \in [Node -> SUBSET (Tx \X State)]
    /\ unsynced \in [Node -> SUBSET (Tx \X State)]
    /\ stored \in [Node -> SUBSET (Tx \X State)]
    /\ claimed \in [Node -> SUBSET Ballot] /\ fresh \in [Node -> SUBSET Ballot]
    /\ promised \in [Node -> SUBSET (Tx \X Ballot)]
    /\ accepted \in [Node -> SUBSET (Tx \X Ballot \X Outcome)]
    /\ gone \in [Node -> SUBSET Tx] /\ behind \subseteq Tx
    /\ begun \subseteq Node \X Tx /\ votes \subseteq Node \X Tx
    /\ promises \subseteq Node \X Tx \X Ballot /\ acks \subseteq Node \X Tx
    /\ reports \subseteq Node \X Tx \X Ballot \X Ballot \X Outcome
    /\ proposals \subseteq Tx \X Ballot \X Outcome
    /\ accepts \subseteq Node \X Tx \X Ballot \X Outcome
    /\ decisions \subseteq Tx \X Outcome /\ answered \subseteq Tx \X Outcome
    /\ applied \subseteq Node \X Tx \X (Outcome \cup {"released"})

Init == LET None == [n \in Node |-> {}] IN
    /\ active = None /\ open = None /\ branch = None /\ unsynced = None
    /\ stored = None /\ claimed = None /\ fresh = None /\ promised = None
    /\ accepted = None /\ gone = None /\ enlisted = {} /\ closed = {}
    /\ begun = {} /\ votes = {} /\ promises = {} /\ reports = {}
    /\ proposals = {} /\ accepts = {} /\ decisions = {} /\ acks = {}
    /\ behind = {} /\ answered = {} /\ applied = {}

Add(f, n, x) == [f EXCEPT ![n] = @ \cup {x}]
Remove(f, n, x) == [f EXCEPT ![n] = @ \ {x}]
Drop(f, n, t) == [f EXCEPT ![n] = {e \in @ : e[1] # t}]
\* Gives t the state s at p. A forgotten branch leaves nothing behind.
Put(f, p, t, s) == [f EXCEPT ![p] = {e \in @ : e[1] # t} \cup
                                    IF s = "forgotten" THEN {} ELSE {<<t, s>>}]
In(p, t, states) == \E s \in states : <<t, s>> \in branch[p]
Enlisted(p, t) == \E m \in Mode : <<p, t, m>> \in enlisted
\* The voters, whom each vote names, are the participants and the coordinator.
AllVoted(t) == t \in closed /\ \A n \in Node :
    Enlisted(n, t) \/ <<n, t>> \in begun => <<n, t>> \in votes
-----------------------------------------------------------------------------
\* IDs are unique: the code's are a node, a synced epoch and a counter.
Begin(c, t) ==
    /\ \A n \in Node : <<n, t>> \notin begun
    /\ begun' = begun \cup {<<c, t>>} /\ active' = Add(active, c, t)
    /\ UNCHANGED <<clients, open, behind, branches, paxos, replies, results>>

\* A client enlists each participant once, then requests the commit of all.
Enlist(p, t, m) ==
    /\ ~Enlisted(p, t)
    /\ t \notin closed
    /\ enlisted' = enlisted \cup {<<p, t, m>>} /\ branch' = Put(branch, p, t, m)
    /\ UNCHANGED <<closed, coordinators, unsynced, stored, paxos, replies,
                   results>>

RequestCommit(c, t) ==
    /\ t \in active[c]
    /\ closed' = closed \cup {t}
    /\ UNCHANGED <<enlisted, coordinators, branches, paxos, replies, results>>

\* The record of the voters keeps t ahead of the horizon, even after a crash.
Register(c, t) ==
    /\ t \in active[c]
    /\ active' = Remove(active, c, t) /\ open' = Add(open, c, t)
    /\ UNCHANGED <<clients, begun, behind, branches, paxos, replies, results>>

Abandon(c, t) ==
    /\ t \in active[c]
    /\ active' = Remove(active, c, t)
    /\ decisions' = decisions \cup {<<t, "aborted">>}
    /\ UNCHANGED <<clients, open, begun, behind, branches, paxos, replies,
                   answered, applied>>

\* The coordinator forgets a commit only when no participant is in doubt.
Done(p, t) ==
    <<t, "committed">> \in decisions /\ <<t, "prepared">> \notin stored[p]
End(c, t) ==
    /\ \/ <<t, "aborted">> \in decisions
       \/ /\ Done(c, t)
          /\ \A p \in Node \ {c} : Enlisted(p, t) => <<p, t>> \in acks
    /\ open' = Remove(open, c, t)
    /\ UNCHANGED <<clients, active, begun, behind, branches, paxos, replies,
                   results>>

SendHorizon(c) ==
    /\ behind' = behind \cup
           ({e[2] : e \in {e \in begun : e[1] = c}} \ (active[c] \cup open[c]))
    /\ UNCHANGED <<clients, active, open, begun, branches, paxos, replies,
                   results>>
-----------------------------------------------------------------------------
Write(p, t, r) ==
    /\ branch' = Put(branch, p, t, r) /\ unsynced' = Add(unsynced, p, <<t, r>>)
    /\ UNCHANGED <<clients, coordinators, stored, paxos, replies, answered,
                   applied>>

Prepare(p, t) ==
    In(p, t, {"writing"}) /\ Write(p, t, "prepared") /\ UNCHANGED decisions

Release(p, t) ==
    /\ In(p, t, {"reading"})
    /\ branch' = Drop(branch, p, t)
    /\ applied' = applied \cup {<<p, t, "released">>}
    /\ UNCHANGED <<clients, coordinators, unsynced, stored, paxos, replies,
                   decisions, answered>>

Vote(n, t) ==
    /\ t \in closed
    /\ Enlisted(n, t) =>
           <<t, "prepared">> \in stored[n] \/ <<n, t, "released">> \in applied
    /\ <<n, t>> \in begun => t \in open[n]
    /\ votes' = votes \cup {<<n, t>>}
    /\ UNCHANGED <<clients, coordinators, branches, paxos, acks, results>>

\* Abort without consensus: before preparing, or presumed for a forgotten t.
GiveUp(p, t) ==
    /\ In(p, t, Mode) \/ (In(p, t, {"prepared"}) /\ t \in behind)
    /\ Write(p, t, "aborted") /\ decisions' = decisions \cup {<<t, "aborted">>}

Finish(p, t, o) ==
    /\ In(p, t, {"prepared"})
    /\ <<t, o>> \in decisions
    /\ Write(p, t, o) /\ UNCHANGED decisions

\* The application lets p forget a branch whose outcome it has applied.
Forget(p, t) ==
    /\ \E o \in Outcome : <<p, t, o>> \in applied
    /\ Write(p, t, "forgotten") /\ UNCHANGED decisions

Sync(p, t, r) ==
    /\ <<t, r>> \in unsynced[p]
    /\ unsynced' = Remove(unsynced, p, <<t, r>>)
    /\ stored' = Put(stored, p, t, r)
    /\ UNCHANGED <<clients, coordinators, branch, paxos, replies, results>>

Acknowledge(p, t) ==
    /\ Done(p, t)
    /\ acks' = acks \cup {<<p, t>>}
    /\ UNCHANGED <<clients, coordinators, branches, paxos, votes, results>>

Apply(p, t, o) ==
    /\ <<t, o>> \in IF o = "committed" THEN stored[p] ELSE branch[p]
    /\ applied' = applied \cup {<<p, t, o>>}
    /\ UNCHANGED <<clients, coordinators, branches, paxos, replies, decisions,
                   answered>>

Answer(t, o) ==
    /\ <<t, o>> \in decisions
    /\ answered' = answered \cup {<<t, o>>}
    /\ UNCHANGED <<clients, coordinators, branches, paxos, replies, decisions,
                   applied>>
-----------------------------------------------------------------------------
OnlyPaxos == UNCHANGED <<clients, coordinators, branches, replies, results>>

Claim(n, b) ==
    /\ Owner[b] = n
    /\ \A c \in claimed[n] \cup {0} : c < b
    /\ claimed' = Add(claimed, n, b) /\ fresh' = Add(fresh, n, b)
    /\ OnlyPaxos /\ UNCHANGED <<proposals, acceptors>>

Promise(a, t, b) ==
    /\ t \notin gone[a]
    /\ promised' = Add(promised, a, <<t, b>>)
    /\ promises' = promises \cup {<<a, t, b>>}
    /\ reports' = reports \cup
           {<<a, t, b, e[2], e[3]>> : e \in {e \in accepted[a] : e[1] = t}}
    /\ OnlyPaxos /\ UNCHANGED <<leaders, accepted, gone, accepts>>

\* The highest accepted outcome, or else any outcome that the votes allow.
Propose(n, t, b, o, Q) ==
    LET R == {r \in reports : r[1] \in Q /\ r[2] = t /\ r[3] = b} IN
    /\ b \in fresh[n]
    /\ \A a \in Q : <<a, t, b>> \in promises
    /\ \/ R = {} /\ (o = "committed" => AllVoted(t))
       \/ \E r \in R : r[5] = o /\ \A s \in R : s[4] <= r[4]
    /\ proposals' = proposals \cup {<<t, b, o>>} /\ fresh' = Remove(fresh, n, b)
    /\ OnlyPaxos /\ UNCHANGED <<claimed, acceptors>>

Accept(a, t, b, o) ==
    /\ t \notin gone[a]
    /\ \A e \in promised[a] : e[1] = t => e[2] <= b
    /\ <<t, b, o>> \in proposals \/ (b = 0 /\ o = "committed" /\ AllVoted(t))
    /\ promised' = Add(promised, a, <<t, b>>)
    /\ accepted' = Add(accepted, a, <<t, b, o>>)
    /\ accepts' = accepts \cup {<<a, t, b, o>>}
    /\ OnlyPaxos /\ UNCHANGED <<leaders, gone, promises, reports>>

Sweep(a, t) ==
    /\ t \in behind
    /\ promised' = Drop(promised, a, t) /\ accepted' = Drop(accepted, a, t)
    /\ gone' = Add(gone, a, t)
    /\ OnlyPaxos /\ UNCHANGED <<leaders, promises, reports, accepts>>

Decide(t, b, o, Q) ==
    /\ \A a \in Q : <<a, t, b, o>> \in accepts
    /\ decisions' = decisions \cup {<<t, o>>}
    /\ UNCHANGED <<clients, coordinators, branches, paxos, replies, answered,
                   applied>>

Crash(n) ==
    /\ active' = [active EXCEPT ![n] = {}] /\ fresh' = [fresh EXCEPT ![n] = {}]
    /\ branch' = [branch EXCEPT ![n] = stored[n]]
    /\ unsynced' = [unsynced EXCEPT ![n] = {}]
    /\ UNCHANGED <<clients, open, begun, behind, stored, claimed, proposals,
                   acceptors, replies, results>>
-----------------------------------------------------------------------------
Next ==
    \/ \E n \in Node : Crash(n) \/ SendHorizon(n)
    \/ \E n \in Node, b \in Ballot : Claim(n, b)
    \/ \E n \in Node, t \in Tx :
        \/ Begin(n, t) \/ RequestCommit(n, t) \/ Register(n, t) \/ Abandon(n, t)
        \/ End(n, t) \/ Prepare(n, t) \/ Release(n, t) \/ Vote(n, t)
        \/ GiveUp(n, t) \/ Forget(n, t) \/ Acknowledge(n, t) \/ Sweep(n, t)
        \/ \E m \in Mode : Enlist(n, t, m)
        \/ \E r \in Record : Sync(n, t, r)
        \/ \E b \in Ballot : Promise(n, t, b)
        \/ \E o \in Outcome : Finish(n, t, o) \/ Apply(n, t, o)
        \/ \E b \in Ballot, o \in Outcome :
            Accept(n, t, b, o) \/ \E Q \in Quorum : Propose(n, t, b, o, Q)
    \/ \E t \in Tx, o \in Outcome :
        Answer(t, o) \/ \E b \in Ballot, Q \in Quorum : Decide(t, b, o, Q)

Spec == Init /\ [][Next]_vars
-----------------------------------------------------------------------------
Reported(t, o) ==
    <<t, o>> \in answered \/ \E p \in Node : <<p, t, o>> \in applied

\* Clients and applications never see different outcomes of a transaction.
Atomicity == \A t \in Tx : ~(Reported(t, "committed") /\ Reported(t, "aborted"))

\* A reported commit survives any crashes at each participant that has written:
\* it is applied or on disk there, or the branch is, and no acceptor forgot t.
Durability == \A p \in Node, t \in Tx :
    Reported(t, "committed") /\ <<p, t, "writing">> \in enlisted =>
        \/ <<p, t, "committed">> \in applied \/ <<t, "committed">> \in stored[p]
        \/ <<t, "prepared">> \in stored[p] /\ \A a \in Node : t \notin gone[a]
=============================================================================
