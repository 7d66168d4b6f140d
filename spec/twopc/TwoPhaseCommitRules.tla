------------------------ MODULE TwoPhaseCommitRules ------------------------
(***************************************************************************)
(* Two-phase commit with presumed abort, read-only votes and cooperative   *)
(* termination, for any number of coordinators, participants and           *)
(* transactions. Nodes crash and lose what they have not synced, and both  *)
(* sides forget transactions. Proof.tla proves the properties at the end.  *)
(*                                                                         *)
(* Sent messages stay in a set, so they may be lost, repeated or delayed.  *)
(* Messages that safety does not need are left out: a participant may      *)
(* prepare unasked, and a coordinator may abort without a vote of no.      *)
(***************************************************************************)
CONSTANTS Coordinator, Participant, Tx
ASSUME Coordinator # {} /\ Participant # {}

Outcome == {"committed", "aborted"}
Mode == {"reading", "writing"}
Record == {"prepared", "committed", "aborted", "forgotten"}
State == Mode \cup Record

VARIABLES
    \* Clients.
    enlisted,  \* <<p, t, mode>>: p has a branch of t
    closed,    \* the transactions whose commit was requested
    \* Each coordinator.
    open,      \* memory: the transactions that are not decided
    outcomes,  \* memory: <<t, outcome>>, for clients
    pending,   \* records that are written but not synced
    commits,   \* disk: the transactions with a commit record and no end
    \* Each participant.
    branch,    \* memory: <<t, state>>
    unsynced,  \* records that are written but not synced
    stored,    \* disk: <<t, state>>
    \* Messages.
    begun,     \* <<c, t>>: the ID t, which names its coordinator c
    replies,   \* <<p, t, reply>>: votes and acknowledgments
    decisions, \* <<t, outcome>>, from the coordinator or a participant
    \* History.
    decided,   \* the transactions that have passed their commit point
    answered,  \* <<t, outcome>>: reported to the client
    applied    \* <<p, t, outcome>>: reported to the application at p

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

Init ==
    LET C == [c \in Coordinator |-> {}]  P == [p \in Participant |-> {}] IN
    /\ open = C /\ outcomes = C /\ pending = C /\ commits = C
    /\ branch = P /\ unsynced = P /\ stored = P
    /\ enlisted = {} /\ closed = {} /\ begun = {} /\ replies = {}
    /\ decisions = {} /\ decided = {} /\ answered = {} /\ applied = {}

Add(f, n, x) == [f EXCEPT ![n] = @ \cup {x}]
Remove(f, n, x) == [f EXCEPT ![n] = @ \ {x}]
\* Gives t the state s at p. A forgotten branch leaves nothing behind.
Put(f, p, t, s) == [f EXCEPT ![p] = {e \in @ : e[1] # t} \cup
                                    IF s = "forgotten" THEN {} ELSE {<<t, s>>}]
In(p, t, states) == \E s \in states : <<t, s>> \in branch[p]
Enlisted(p, t) == \E m \in Mode : <<p, t, m>> \in enlisted
\* Each participant that the client has named has sent one of these replies.
AllReplied(t, R) == \A p \in Participant :
    Enlisted(p, t) => \E r \in R : <<p, t, r>> \in replies
-----------------------------------------------------------------------------
\* A client enlists each participant once, then requests the commit of all.
Enlist(p, t, m) ==
    /\ ~Enlisted(p, t)
    /\ t \notin closed
    /\ enlisted' = enlisted \cup {<<p, t, m>>} /\ branch' = Put(branch, p, t, m)
    /\ UNCHANGED <<closed, coordinators, unsynced, stored, messages, history>>

RequestCommit(t) ==
    /\ closed' = closed \cup {t}
    /\ UNCHANGED <<enlisted, coordinators, participants, messages, history>>
-----------------------------------------------------------------------------
\* IDs are unique: the code's are a node, a synced epoch and a counter.
Begin(c, t) ==
    /\ \A d \in Coordinator : <<d, t>> \notin begun
    /\ begun' = begun \cup {<<c, t>>} /\ open' = Add(open, c, t)
    /\ UNCHANGED <<clients, outcomes, pending, commits, participants, replies,
                   decisions, history>>

\* The coordinator ends t without a record: it aborts, or all have only read.
Close(c, t, o) ==
    /\ t \in open[c]
    /\ o = "committed" => t \in closed /\ AllReplied(t, {"read-only"})
    /\ open' = Remove(open, c, t) /\ outcomes' = Add(outcomes, c, <<t, o>>)
    /\ decided' = IF o = "committed" THEN decided \cup {t} ELSE decided
    /\ UNCHANGED <<clients, pending, commits, participants, messages, answered,
                   applied>>

WriteCommit(c, t) ==
    /\ t \in open[c]
    /\ t \in closed
    /\ AllReplied(t, {"yes", "read-only"})
    /\ open' = Remove(open, c, t) /\ pending' = Add(pending, c, <<t, "commit">>)
    /\ UNCHANGED <<clients, outcomes, commits, participants, messages, history>>

\* The commit point.
SyncCommit(c, t) ==
    /\ <<t, "commit">> \in pending[c]
    /\ pending' = Remove(pending, c, <<t, "commit">>)
    /\ commits' = Add(commits, c, t) /\ decided' = decided \cup {t}
    /\ outcomes' = Add(outcomes, c, <<t, "committed">>)
    /\ UNCHANGED <<clients, open, participants, messages, answered, applied>>

\* The coordinator forgets t once all who voted yes have acknowledged.
WriteEnd(c, t) ==
    /\ t \in commits[c]
    /\ AllReplied(t, {"ack", "read-only"})
    /\ pending' = Add(pending, c, <<t, "end">>)
    /\ UNCHANGED <<clients, open, outcomes, commits, participants, messages,
                   history>>

SyncEnd(c, t) ==
    /\ <<t, "end">> \in pending[c]
    /\ pending' = Remove(pending, c, <<t, "end">>)
    /\ commits' = Remove(commits, c, t)
    /\ UNCHANGED <<clients, open, outcomes, participants, messages, history>>

\* Presumed abort: what c does not know is aborted, even a forgotten commit.
Unknown(c, t) ==
    /\ <<c, t>> \in begun /\ t \notin open[c]
    /\ <<t, "commit">> \notin pending[c]
    /\ t \in commits[c] => <<t, "end">> \in pending[c]

SendDecision(c, t, o) ==
    /\ o = "committed" => t \in commits[c]
    /\ o = "aborted" => Unknown(c, t)
    /\ decisions' = decisions \cup {<<t, o>>}
    /\ UNCHANGED <<clients, coordinators, participants, begun, replies,
                   history>>

\* For clients, nothing is presumed.
AnswerClient(c, t, o) ==
    /\ <<t, o>> \in outcomes[c]
    /\ answered' = answered \cup {<<t, o>>}
    /\ UNCHANGED <<clients, coordinators, participants, messages, decided,
                   applied>>

CrashCoordinator(c) ==
    /\ open' = [open EXCEPT ![c] = {}] /\ pending' = [pending EXCEPT ![c] = {}]
    /\ outcomes' = [outcomes EXCEPT ![c] = commits[c] \X {"committed"}]
    /\ UNCHANGED <<clients, commits, participants, messages, history>>
-----------------------------------------------------------------------------
Write(p, t, r) ==
    /\ branch' = Put(branch, p, t, r) /\ unsynced' = Add(unsynced, p, <<t, r>>)
    /\ UNCHANGED <<clients, coordinators, stored, messages, history>>

Prepare(p, t) == In(p, t, {"writing"}) /\ Write(p, t, "prepared")

CommitBranch(p, t) ==
    /\ In(p, t, {"prepared"})
    /\ <<t, "committed">> \in decisions
    /\ Write(p, t, "committed")

\* A participant may abort by itself only until it prepares.
AbortBranch(p, t) ==
    /\ In(p, t, Mode \cup {"prepared"})
    /\ In(p, t, {"prepared"}) => <<t, "aborted">> \in decisions
    /\ Write(p, t, "aborted")

\* The application lets p forget a branch whose outcome it has applied.
Forget(p, t) ==
    /\ \E o \in Outcome : <<p, t, o>> \in applied
    /\ Write(p, t, "forgotten")

\* Records may be synced in any order.
Sync(p, t, r) ==
    /\ <<t, r>> \in unsynced[p]
    /\ unsynced' = Remove(unsynced, p, <<t, r>>)
    /\ stored' = Put(stored, p, t, r)
    /\ UNCHANGED <<clients, coordinators, branch, messages, history>>

Reply(p, t, r) ==
    /\ replies' = replies \cup {<<p, t, r>>}
    /\ UNCHANGED <<clients, coordinators, unsynced, stored, begun, decisions,
                   history>>

VoteYes(p, t) ==
    /\ <<t, "prepared">> \in stored[p]
    /\ Reply(p, t, "yes") /\ UNCHANGED branch

VoteReadOnly(p, t) ==
    /\ In(p, t, {"reading"})
    /\ Reply(p, t, "read-only") /\ branch' = Put(branch, p, t, "forgotten")

\* p has committed on disk, or has forgotten a branch that it is told to commit.
Acknowledge(p, t) ==
    /\ \/ <<t, "committed">> \in stored[p]
       \/ <<t, "committed">> \in decisions /\ ~In(p, t, State)
    /\ Reply(p, t, "ack") /\ UNCHANGED branch

Knows(p, t, o) == <<t, o>> \in IF o = "committed" THEN stored[p] ELSE branch[p]

\* Cooperative termination. A participant presumes nothing.
AnswerPeer(p, t, o) ==
    /\ Knows(p, t, o)
    /\ decisions' = decisions \cup {<<t, o>>}
    /\ UNCHANGED <<clients, coordinators, participants, begun, replies,
                   history>>

Apply(p, t, o) ==
    /\ Knows(p, t, o)
    /\ applied' = applied \cup {<<p, t, o>>}
    /\ UNCHANGED <<clients, coordinators, participants, messages, decided,
                   answered>>

CrashParticipant(p) ==
    /\ branch' = [branch EXCEPT ![p] = stored[p]]
    /\ unsynced' = [unsynced EXCEPT ![p] = {}]
    /\ UNCHANGED <<clients, coordinators, stored, messages, history>>
-----------------------------------------------------------------------------
Next ==
    \/ \E t \in Tx : RequestCommit(t)
    \/ \E c \in Coordinator : CrashCoordinator(c) \/ \E t \in Tx :
        \/ Begin(c, t) \/ WriteCommit(c, t) \/ SyncCommit(c, t)
        \/ WriteEnd(c, t) \/ SyncEnd(c, t)
        \/ \E o \in Outcome :
            Close(c, t, o) \/ SendDecision(c, t, o) \/ AnswerClient(c, t, o)
    \/ \E p \in Participant : CrashParticipant(p) \/ \E t \in Tx :
        \/ Prepare(p, t) \/ CommitBranch(p, t) \/ AbortBranch(p, t)
        \/ VoteYes(p, t) \/ VoteReadOnly(p, t) \/ Acknowledge(p, t)
        \/ Forget(p, t)
        \/ \E m \in Mode : Enlist(p, t, m)
        \/ \E r \in Record : Sync(p, t, r)
        \/ \E o \in Outcome : AnswerPeer(p, t, o) \/ Apply(p, t, o)

Spec == Init /\ [][Next]_vars
-----------------------------------------------------------------------------
Reported(t, o) ==
    <<t, o>> \in answered \/ \E p \in Participant : <<p, t, o>> \in applied

\* Clients and applications never see different outcomes of a transaction.
Atomicity == \A t \in Tx : ~(Reported(t, "committed") /\ Reported(t, "aborted"))

\* A reported commit survives any crashes at each participant that has written:
\* it is applied or on disk there, or the branch and the commit record are.
Durability == \A p \in Participant, t \in Tx :
    Reported(t, "committed") /\ <<p, t, "writing">> \in enlisted =>
        \/ <<p, t, "committed">> \in applied \/ <<t, "committed">> \in stored[p]
        \/ /\ <<t, "prepared">> \in stored[p]
           /\ \E c \in Coordinator : t \in commits[c]
=============================================================================
