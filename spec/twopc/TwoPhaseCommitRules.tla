------------------------ MODULE TwoPhaseCommitRules ------------------------
(***************************************************************************)
(* Two-phase commit with presumed abort, as in R* (Mohan, Lindsay and      *)
(* Obermarck 1986).  A client's transaction reads and writes at several    *)
(* participants.  Its part at one participant is a branch.  Each           *)
(* participant serves an application, such as a database, which has the    *)
(* data.  When the client asks a coordinator to commit:                    *)
(*                                                                         *)
(*   1. Each participant stores a prepared record, and then votes yes.     *)
(*   2. With all votes, the coordinator stores a commit record, and then   *)
(*      sends its decision.  It needs no record to abort.                  *)
(*   3. Each participant stores the commit, and then acknowledges it.      *)
(*      With all acknowledgments, the coordinator forgets the transaction. *)
(*                                                                         *)
(* Storing a record takes two steps: a node writes it, and later syncs it. *)
(* A crash loses the node's memory and its unsynced records.               *)
(*                                                                         *)
(* A sent message stays in a set forever.  The receiver may act on it at   *)
(* any time, repeatedly or never, which models delay, duplication and      *)
(* loss.  Safety does not need the request to prepare or a vote of no, so  *)
(* they are left out: a participant may prepare at any time, and a         *)
(* coordinator may abort at any time before it writes a commit record.     *)
(*                                                                         *)
(* Proof.tla proves the properties at the end for any number of nodes and  *)
(* transactions.  TwoPhaseCommitRules.cfg is a small model for TLC, and    *)
(* README.md lists mistakes to try in it.                                  *)
(***************************************************************************)
\* Below, c is always a coordinator, p a participant, and t a transaction.
CONSTANTS Coordinator, Participant, Tx
ASSUME Coordinator # {} /\ Participant # {}

Outcome == {"committed", "aborted"}

\* A branch begins in one of two modes.  After that, its state is the last
\* record that its participant has written about it.
Mode == {"reading", "writing"}
Record == {"prepared", "committed", "aborted", "forgotten"}
State == Mode \cup Record

VARIABLES
    \* The clients.
    enlisted,  \* has <<p, t, mode>> if the client of t has begun a branch at p
    closed,    \* the transactions whose client has asked to commit, and so
               \* adds no branches.  It is unrelated to open and Close below.

    \* Coordinator c.  Only commits is on disk, and survives a crash.
    open,      \* open[c]: the transactions that c may still commit or abort
    outcomes,  \* outcomes[c]: the pairs <<t, outcome>> that c can tell clients
    pending,   \* pending[c]: unsynced records, <<t, "commit">> or <<t, "end">>
    commits,   \* commits[c]: each t with a commit record on disk, and no end

    \* Participant p.  Each variable gives it a set of pairs <<t, state>>.
    branch,    \* branch[p]: the states of its branches in memory
    unsynced,  \* unsynced[p]: the records that it has written but not synced
    stored,    \* stored[p]: the states of its branches on disk

    \* The messages that were ever sent.
    begun,     \* has <<c, t>> if c has handed out the transaction ID t
    replies,   \* has <<p, t, r>> if p has sent r: "yes", "read-only" or "ack"
    decisions, \* has <<t, outcome>> if a node has sent it to the participants

    \* What has happened so far.  No crash erases it.
    decided,   \* the transactions that have committed; no rule depends on it
    answered,  \* has <<t, outcome>> if the client was told so
    applied    \* has <<p, t, outcome>> if the application at p was told so

clients == <<enlisted, closed>>
coordinators == <<open, outcomes, pending, commits>>
participants == <<branch, unsynced, stored>>
messages == <<begun, replies, decisions>>
history == <<decided, answered, applied>>
vars == <<clients, coordinators, participants, messages, history>>

TypeOK ==
    /\ enlisted \subseteq Participant \X Tx \X Mode
    /\ closed \subseteq Tx
    /\ open \in [Coordinator -> SUBSET Tx]
    /\ outcomes \in [Coordinator -> SUBSET (Tx \X Outcome)]
    /\ pending \in [Coordinator -> SUBSET (Tx \X {"commit", "end"})]
    /\ commits \in [Coordinator -> SUBSET Tx]
    /\ branch \in [Participant -> SUBSET (Tx \X State)]
    /\ unsynced \in [Participant -> SUBSET (Tx \X State)]
    /\ stored \in [Participant -> SUBSET (Tx \X State)]
    /\ begun \subseteq Coordinator \X Tx
    /\ replies \subseteq Participant \X Tx \X {"yes", "read-only", "ack"}
    /\ decisions \subseteq Tx \X Outcome /\ answered \subseteq Tx \X Outcome
    /\ decided \subseteq Tx /\ applied \subseteq Participant \X Tx \X Outcome

\* All sets are empty.
Init ==
    LET C == [c \in Coordinator |-> {}]
        P == [p \in Participant |-> {}]
    IN  /\ open = C /\ outcomes = C /\ pending = C /\ commits = C
        /\ branch = P /\ unsynced = P /\ stored = P
        /\ enlisted = {} /\ closed = {} /\ begun = {} /\ replies = {}
        /\ decisions = {} /\ decided = {} /\ answered = {} /\ applied = {}

\* The variable f, with x added to the set of node n, or removed from it.
Add(f, n, x) == [f EXCEPT ![n] = @ \cup {x}]
Remove(f, n, x) == [f EXCEPT ![n] = @ \ {x}]

\* The variable f (branch or stored), with s as the new state of t at p.
\* The state "forgotten" only removes the old state.
Put(f, p, t, s) == [f EXCEPT ![p] = {e \in @ : e[1] # t} \cup
                                    IF s = "forgotten" THEN {} ELSE {<<t, s>>}]

\* In the memory of p, the branch of t is in one of these states.
In(p, t, states) == \E s \in states : <<t, s>> \in branch[p]

\* p takes part in t.
Enlisted(p, t) == \E m \in Mode : <<p, t, m>> \in enlisted

\* Every participant that takes part in t has sent one of the replies in R.
AllReplied(t, R) == \A p \in Participant :
    Enlisted(p, t) => \E r \in R : <<p, t, r>> \in replies

\* The effect of p writing record r.  Its memory changes, but not yet its disk.
Write(p, t, r) ==
    /\ branch' = Put(branch, p, t, r)
    /\ unsynced' = Add(unsynced, p, <<t, r>>)
    /\ UNCHANGED <<clients, coordinators, stored, messages, history>>

\* The effect of p sending reply r to the coordinator.
Reply(p, t, r) ==
    /\ replies' = replies \cup {<<p, t, r>>}
    /\ UNCHANGED <<clients, coordinators, unsynced, stored, begun, decisions,
                   history>>

-----------------------------------------------------------------------------
\* Before the commit.

\* c begins a transaction, with an ID that no coordinator has used before.
Begin(c, t) ==
    /\ \A d \in Coordinator : <<d, t>> \notin begun
    /\ begun' = begun \cup {<<c, t>>}
    /\ open' = Add(open, c, t)
    /\ UNCHANGED <<clients, outcomes, pending, commits, participants, replies,
                   decisions, history>>

\* The client begins a branch at p, in which it only reads or also writes.
Enlist(p, t, m) ==
    /\ ~Enlisted(p, t)
    /\ t \notin closed
    /\ enlisted' = enlisted \cup {<<p, t, m>>}
    /\ branch' = Put(branch, p, t, m)
    /\ UNCHANGED <<closed, coordinators, unsynced, stored, messages, history>>

\* The client asks to commit.  From now on, the participants of t are fixed.
RequestCommit(t) ==
    /\ closed' = closed \cup {t}
    /\ UNCHANGED <<enlisted, coordinators, participants, messages, history>>

-----------------------------------------------------------------------------
\* Phase 1: the participants vote.

\* p handles the message PREPARE: it writes a prepared record.
Prepare(p, t) ==
    /\ In(p, t, {"writing"})
    /\ Write(p, t, "prepared")

\* A record of p reaches the disk.  Records may do so in any order.
Sync(p, t, r) ==
    /\ <<t, r>> \in unsynced[p]
    /\ unsynced' = Remove(unsynced, p, <<t, r>>)
    /\ stored' = Put(stored, p, t, r)
    /\ UNCHANGED <<clients, coordinators, branch, messages, history>>

\* p sends YES.  That is a promise to commit on request, even after a crash,
\* so the prepared record must be on disk first.
VoteYes(p, t) ==
    /\ <<t, "prepared">> \in stored[p]
    /\ Reply(p, t, "yes")
    /\ UNCHANGED branch

-----------------------------------------------------------------------------
\* Phase 2: the coordinator decides, and the participants follow.

\* c has all votes, and writes a commit record.  (The vote "read-only" is an
\* optimization: see VoteReadOnly.)
WriteCommit(c, t) ==
    /\ t \in open[c]
    /\ t \in closed
    /\ AllReplied(t, {"yes", "read-only"})
    /\ open' = Remove(open, c, t)
    /\ pending' = Add(pending, c, <<t, "commit">>)
    /\ UNCHANGED <<clients, outcomes, commits, participants, messages, history>>

\* The commit record reaches the disk.  This is the commit point: a crash of c
\* before this step aborts t, and a crash after it does not.
SyncCommit(c, t) ==
    /\ <<t, "commit">> \in pending[c]
    /\ pending' = Remove(pending, c, <<t, "commit">>)
    /\ commits' = Add(commits, c, t)
    /\ decided' = decided \cup {t}
    /\ outcomes' = Add(outcomes, c, <<t, "committed">>)
    /\ UNCHANGED <<clients, open, participants, messages, answered, applied>>

\* c ends an open transaction with outcome o, and writes no record.  This is how
\* it aborts, for example after a timeout or a vote of no.  It may commit in
\* this way only if all participants have only read.
Close(c, t, o) ==
    /\ t \in open[c]
    /\ o = "committed" => t \in closed /\ AllReplied(t, {"read-only"})
    /\ open' = Remove(open, c, t)
    /\ outcomes' = Add(outcomes, c, <<t, o>>)
    /\ decided' = IF o = "committed" THEN decided \cup {t} ELSE decided
    /\ UNCHANGED <<clients, pending, commits, participants, messages, answered,
                   applied>>

\* c began t, but no longer knows it: t is not open, and has no unsynced commit
\* record.  If t has a commit record on disk, then c has since written an end
\* record, which cancels it (see WriteEnd).
Unknown(c, t) ==
    /\ <<c, t>> \in begun
    /\ t \notin open[c]
    /\ <<t, "commit">> \notin pending[c]
    /\ t \in commits[c] => <<t, "end">> \in pending[c]

\* c sends COMMIT or ABORT, unasked or in response to an inquiry.  COMMIT needs
\* a commit record on disk.  ABORT is the response for every transaction that c
\* no longer knows.  That is the rule of presumed abort.
SendDecision(c, t, o) ==
    /\ o = "committed" => t \in commits[c]
    /\ o = "aborted" => Unknown(c, t)
    /\ decisions' = decisions \cup {<<t, o>>}
    /\ UNCHANGED <<clients, coordinators, participants, begun, replies,
                   history>>

\* p receives COMMIT.
CommitBranch(p, t) ==
    /\ In(p, t, {"prepared"})
    /\ <<t, "committed">> \in decisions
    /\ Write(p, t, "committed")

\* p aborts.  Until it prepares, it may do so on its own.  Once it is prepared,
\* it must wait for ABORT, however long that takes.  This is why two-phase
\* commit can block while the coordinator is down.
AbortBranch(p, t) ==
    /\ In(p, t, Mode \cup {"prepared"})
    /\ In(p, t, {"prepared"}) => <<t, "aborted">> \in decisions
    /\ Write(p, t, "aborted")

-----------------------------------------------------------------------------
\* The outcome is reported.  The properties are about these reports.

\* c tells the client an outcome that it remembers.  It presumes no abort here,
\* because a client may ask about a commit that c has already forgotten.
AnswerClient(c, t, o) ==
    /\ <<t, o>> \in outcomes[c]
    /\ answered' = answered \cup {<<t, o>>}
    /\ UNCHANGED <<clients, coordinators, participants, messages, decided,
                   applied>>

\* p is sure enough of outcome o to tell others.  A commit must be on its disk.
\* An abort need only be in its memory: t cannot commit, even if a crash loses
\* that record.
Knows(p, t, o) == <<t, o>> \in IF o = "committed" THEN stored[p] ELSE branch[p]

\* p tells its application to make the branch's changes, or to discard them.
Apply(p, t, o) ==
    /\ Knows(p, t, o)
    /\ applied' = applied \cup {<<p, t, o>>}
    /\ UNCHANGED <<clients, coordinators, participants, messages, decided,
                   answered>>

-----------------------------------------------------------------------------
\* The nodes forget the transaction.

\* p sends ACK, a promise never to ask about t again, once its commit is on
\* disk.  If the ACK is lost, the coordinator repeats COMMIT.  By then p may
\* have forgotten the branch, and the second case lets it acknowledge anyway.
Acknowledge(p, t) ==
    /\ \/ <<t, "committed">> \in stored[p]
       \/ <<t, "committed">> \in decisions /\ ~In(p, t, State)
    /\ Reply(p, t, "ack")
    /\ UNCHANGED branch

\* c writes an end record, and so forgets the commit.  From now on it may send
\* ABORT for t.  That is harmless only if no participant is still prepared, so
\* c first waits for an ACK from all that voted yes.
WriteEnd(c, t) ==
    /\ t \in commits[c]
    /\ AllReplied(t, {"ack", "read-only"})
    /\ pending' = Add(pending, c, <<t, "end">>)
    /\ UNCHANGED <<clients, open, outcomes, commits, participants, messages,
                   history>>

\* The end record reaches the disk.
SyncEnd(c, t) ==
    /\ <<t, "end">> \in pending[c]
    /\ pending' = Remove(pending, c, <<t, "end">>)
    /\ commits' = Remove(commits, c, t)
    /\ UNCHANGED <<clients, open, outcomes, participants, messages, history>>

\* p forgets a branch, once its application has the outcome.
Forget(p, t) ==
    /\ \E o \in Outcome : <<p, t, o>> \in applied
    /\ Write(p, t, "forgotten")

-----------------------------------------------------------------------------
\* Crashes.  In one step, a node crashes and recovers from its disk.

\* The open transactions of c become unknown to it, and so they are aborted.
CrashCoordinator(c) ==
    /\ open' = [open EXCEPT ![c] = {}]
    /\ pending' = [pending EXCEPT ![c] = {}]
    /\ outcomes' = [outcomes EXCEPT ![c] = commits[c] \X {"committed"}]
    /\ UNCHANGED <<clients, commits, participants, messages, history>>

\* A branch with no record on disk is lost, and can never vote.
CrashParticipant(p) ==
    /\ branch' = [branch EXCEPT ![p] = stored[p]]
    /\ unsynced' = [unsynced EXCEPT ![p] = {}]
    /\ UNCHANGED <<clients, coordinators, stored, messages, history>>

-----------------------------------------------------------------------------
\* Two optimizations, which a first reading can skip.

\* A participant that has only read does not care about the outcome.  It votes
\* without a record, forgets the branch, and takes no part in phase 2.
VoteReadOnly(p, t) ==
    /\ In(p, t, {"reading"})
    /\ Reply(p, t, "read-only")
    /\ branch' = Put(branch, p, t, "forgotten")

\* Cooperative termination (Bernstein, Hadzilacos and Goodman 1987, section
\* 7.4): p tells the outcome to a participant that is still waiting.  Unlike
\* the coordinator, p presumes nothing about a transaction it does not know.
AnswerPeer(p, t, o) ==
    /\ Knows(p, t, o)
    /\ decisions' = decisions \cup {<<t, o>>}
    /\ UNCHANGED <<clients, coordinators, participants, begun, replies,
                   history>>

-----------------------------------------------------------------------------
Next ==
    \/ \E t \in Tx : RequestCommit(t)
    \/ \E c \in Coordinator :
        \/ CrashCoordinator(c)
        \/ \E t \in Tx :
            \/ Begin(c, t) \/ WriteCommit(c, t) \/ SyncCommit(c, t)
            \/ WriteEnd(c, t) \/ SyncEnd(c, t)
            \/ \E o \in Outcome :
                Close(c, t, o) \/ SendDecision(c, t, o) \/ AnswerClient(c, t, o)
    \/ \E p \in Participant :
        \/ CrashParticipant(p)
        \/ \E t \in Tx :
            \/ Prepare(p, t) \/ CommitBranch(p, t) \/ AbortBranch(p, t)
            \/ VoteYes(p, t) \/ VoteReadOnly(p, t) \/ Acknowledge(p, t)
            \/ Forget(p, t)
            \/ \E m \in Mode : Enlist(p, t, m)
            \/ \E r \in Record : Sync(p, t, r)
            \/ \E o \in Outcome : AnswerPeer(p, t, o) \/ Apply(p, t, o)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* The client or some application was told that t has outcome o.
Reported(t, o) ==
    <<t, o>> \in answered \/ \E p \in Participant : <<p, t, o>> \in applied

\* No transaction is reported both as committed and as aborted.
Atomicity == \A t \in Tx : ~(Reported(t, "committed") /\ Reported(t, "aborted"))

\* Once a commit is reported, no crash can lose it at a participant that has
\* written.  Either that participant has applied or stored the commit, or it
\* can still learn it: its prepared record and the commit record are on disk.
Durability ==
    \A p \in Participant, t \in Tx :
        Reported(t, "committed") /\ <<p, t, "writing">> \in enlisted =>
            \/ <<p, t, "committed">> \in applied
            \/ <<t, "committed">> \in stored[p]
            \/ /\ <<t, "prepared">> \in stored[p]
               /\ \E c \in Coordinator : t \in commits[c]
=============================================================================
