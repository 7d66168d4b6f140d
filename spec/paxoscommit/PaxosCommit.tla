----------------------------- MODULE PaxosCommit -----------------------------
(***************************************************************************)
(* Paxos Commit (Gray and Lamport, "Consensus on Transaction Commit",      *)
(* 2006) at the grain of the Go package twopc/paxoscommit: one action for  *)
(* each rule of the code, of the same name, with the log of each node,     *)
(* what of it is not durable yet, crashes, recovery and forgetting.        *)
(*                                                                         *)
(* The comment of an action ends with the function that implements it.     *)
(*                                                                         *)
(* The network may lose, duplicate and reorder: messages is the set of all *)
(* that were ever sent.  Timers have no variables: each is pending exactly *)
(* in the states that enable its action.                                   *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
    Nodes,          \* 1..n
    Acceptors,      \* those of them that keep the votes
    Scope,          \* Scope[k]: the participants of the transaction of client k
    \* All others only bound what happens.
    Features,       \* some of "readonly", "abandon", "forget", "horizon", "overlap"
    Takers,         \* the nodes that may take over
    Resolvers,      \* the nodes that each client may ask to resolve, once
    MaxRound,       \* the highest round of a ballot
    Cut,            \* pairs <<from, to>> between which no message arrives
    MaxCrashes,     \* how many crashes there are at most
    Crashing,       \* the nodes that may crash
    Mortal          \* those of them that never recover

VARIABLES
    node,           \* the volatile state of each node
    disk,           \* what its storage holds for certain
    unsynced,       \* its batches in flight, oldest first, with the effects that wait for each
    messages,       \* all messages ever sent
    client,         \* what clients did and were told
    applied,        \* what the application at each node was told
    crashes         \* how many crashes there were

vars == <<node, disk, unsynced, messages, client, applied, crashes>>

Clients == DOMAIN Scope
\* All transactions begin at this node.  Their names are pairs of an epoch and a number.
Coordinator == 1
Txns == (1..(MaxCrashes + 1)) \X Clients
NoTxn == << >>
\* A ballot is a round and a node.  Ballot 0 of each instance belongs to its voter.
Zero == <<0, 0>>
Less(a, b) == a[1] < b[1] \/ (a[1] = b[1] /\ a[2] < b[2])
IsQuorum(S) == 2 * Cardinality(S) > Cardinality(Acceptors)
\* The acceptors that each node is configured with.  Models may replace it, to give some nodes a wrong list.
Configured == [n \in Nodes |-> Acceptors]
IsQuorumAt(n, S) == 2 * Cardinality(S) > Cardinality(Configured[n])

Put(f, t, v) == [u \in DOMAIN f \cup {t} |-> IF u = t THEN v ELSE f[u]]
Without(f, t) == [u \in DOMAIN f \ {t} |-> f[u]]
Empty == [u \in {} |-> u]
Max(a, b) == IF a > b THEN a ELSE b

(***************************************************************************)
(* Each voter has an instance of Paxos.  The instances of a transaction    *)
(* share their ballots, so one record holds what an acceptor knows of all: *)
(* the value of the instance of p is yes if p is in yes.  Otherwise it has *)
(* none if accepted is Zero, and is no if it is not.                       *)
(***************************************************************************)
Blank == [promised |-> Zero, accepted |-> Zero, voters |-> {}, yes |-> {}]
ReportOf(s, t) == IF t \in DOMAIN s.reports THEN s.reports[t] ELSE Blank
OutcomeOf(v) == IF v.voters # {} /\ v.yes = v.voters THEN "commit" ELSE "abort"

NoHorizon == [next |-> <<0, 0>>, open |-> {}]
Covers(h, t) == Less(t, h.next) /\ t \notin h.open
Swept(s, h) ==
    [s EXCEPT !.horizon = h, !.reports = [t \in {u \in DOMAIN @ : ~Covers(h, u)} |-> @[t]]]

Branch(state, readOnly, voters) == [state |-> state, readOnly |-> readOnly, voters |-> voters]
Ended(state) == Branch(state, FALSE, {})
State(s, t) == IF t \in DOMAIN s.branches THEN s.branches[t].state ELSE "absent"
Phase(s, t) == IF t \in DOMAIN s.txns THEN s.txns[t].phase ELSE "absent"
Leads(s, t) == t \in DOMAIN s.leads

-----------------------------------------------------------------------------
\* Storage

EmptyDisk == [epoch |-> 0, round |-> 0, open |-> Empty, branches |-> Empty, reports |-> Empty, horizon |-> NoHorizon]

Add(d, r) ==
    CASE r.kind = "epoch"     -> [d EXCEPT !.epoch = r.value]
      [] r.kind = "round"     -> [d EXCEPT !.round = r.value]
      [] r.kind = "voters"    -> [d EXCEPT !.open = Put(@, r.txn, r.value)]
      [] r.kind = "end"       -> [d EXCEPT !.open = Without(@, r.txn)]
      [] r.kind = "branch"    -> [d EXCEPT !.branches = Put(@, r.txn, r.value)]
      [] r.kind = "forgotten" -> [d EXCEPT !.branches = Without(@, r.txn)]
      [] r.kind = "report"    -> [d EXCEPT !.reports = Put(@, r.txn, r.value)]
      [] r.kind = "horizon"   -> Swept(d, r.value)

RECURSIVE Fold(_, _), RecordsOf(_)
Fold(d, records) == IF records = << >> THEN d ELSE Fold(Add(d, Head(records)), Tail(records))
RecordsOf(batches) == IF batches = << >> THEN << >> ELSE Head(batches).records \o RecordsOf(Tail(batches))

Recovered(d) ==
    [up |-> TRUE, next |-> <<d.epoch + 1, 1>>, outcomes |-> Empty,
     txns |-> [t \in DOMAIN d.open |-> [phase |-> "voting", voters |-> d.open[t]]],
     branches |-> d.branches, round |-> d.round, leads |-> Empty, reports |-> d.reports, horizon |-> d.horizon]

-----------------------------------------------------------------------------
(***************************************************************************)
(* Steps.  A handler builds an output o, as the code does: the node's next *)
(* state s, the records that it writes, the effects that leave now, and    *)
(* those that leave later, when all records so far are durable.  An effect *)
(* is a message, an answer to a client or a command to the application.    *)
(***************************************************************************)
Out(n) == [id |-> n, s |-> node[n], records |-> << >>, now |-> {}, later |-> {}]
Write(o, kind, t, value) == [o EXCEPT !.records = Append(@, [kind |-> kind, txn |-> t, value |-> value])]
Now(o, effects) == [o EXCEPT !.now = @ \cup effects]
Later(o, effects) == [o EXCEPT !.later = @ \cup effects]

\* The body of an effect is a record.
Nothing == [nothing |-> 0]
Outcome(what) == [outcome |-> what]
Effect(type, from, to, t, body) == [type |-> type, from |-> from, to |-> to, txn |-> t, body |-> body]
To(o, nodes, type, t, body) == {Effect(type, o.id, q, t, body) : q \in nodes}
Answer(o, k, t, what) == To(o, {k} \ {0}, "answer", t, Outcome(what))
Command(o, t, what) == To(o, {o.id}, "command", t, Outcome(what))

\* Effects leave node n.  asked is what the clients are after the step, apart from the answers.
Leave(n, effects, asked) ==
    LET answers == {e \in effects : e.type = "answer"}
        commands == {e \in effects : e.type = "command"}
        Hears(c, mine) ==
            [c EXCEPT !.txn = IF mine = {} THEN @ ELSE (CHOOSE e \in mine : TRUE).txn,
                      !.told = @ \cup ({e.body.outcome : e \in mine} \ {"began"})]
    IN /\ messages' = messages \cup (effects \ (answers \cup commands))
       /\ client' = IF answers = {} THEN asked
                    ELSE [k \in Clients |-> Hears(asked[k], {e \in answers : e.to = k})]
       /\ applied' = applied \cup {<<n, e.txn, e.body.outcome>> : e \in commands}

\* The node takes the step that o describes.
Asked(o, asked) ==
    LET n == o.id
        batches == IF o.records = << >> THEN unsynced[n]
                   ELSE Append(unsynced[n], [records |-> o.records, effects |-> {}])
    IN /\ o.s.round <= MaxRound
       /\ node' = [node EXCEPT ![n] = o.s]
       /\ IF batches = << >>
          THEN UNCHANGED unsynced /\ Leave(n, o.now \cup o.later, asked)
          ELSE /\ unsynced' = [unsynced EXCEPT ![n] = [batches EXCEPT ![Len(batches)].effects = @ \cup o.later]]
               /\ Leave(n, o.now, asked)
       /\ UNCHANGED <<disk, crashes>>
Do(o) == Asked(o, client)

\* Without the feature "overlap", a node takes no input while it writes.
Ready(n) == node[n].up /\ (unsynced[n] # << >> => "overlap" \in Features)
\* A message is stamped with the acceptors of its sender, and a node ignores it if it has others.
SameAcceptors(m) == Configured[m.from] = Configured[m.to]
Arrives(m, type) == m.type = type /\ Ready(m.to) /\ <<m.from, m.to>> \notin Cut /\ SameAcceptors(m)

-----------------------------------------------------------------------------
\* What a node does in each of its roles when it learns an outcome.

Resign(o, t, outcome) ==
    IF Leads(o.s, t)
    THEN Now([o EXCEPT !.s.leads = Without(@, t)], Answer(o, o.s.leads[t].client, t, outcome))
    ELSE o

SetBranch(o, t, b) == Write([o EXCEPT !.s.branches = Put(@, t, b)], "branch", t, b)

EndBranch(o, t, outcome) ==
    CASE outcome = "commit" /\ State(o.s, t) = "prepared" ->
           Later(SetBranch(o, t, Ended("committed")), Command(o, t, "commit"))
      [] outcome = "abort" /\ State(o.s, t) \in {"enlisted", "prepared"} ->
           Now(SetBranch(o, t, Ended("aborted")), Command(o, t, "abort"))
      [] OTHER -> o

End(o, t, outcome) ==
    LET dropped == [o EXCEPT !.s.txns = Without(@, t),
                             !.s.outcomes = IF t[1] = o.s.next[1] THEN Put(@, t, outcome) ELSE @]
    IN IF Phase(o.s, t) = "active" THEN dropped ELSE Write(dropped, "end", t, 0)

Acknowledged(o, t, by) ==
    LET waiting == o.s.txns[t].voters \ {by} IN
    IF waiting = {} THEN End(o, t, "commit")
    ELSE [o EXCEPT !.s.txns[t] = [phase |-> "committed", voters |-> waiting]]

Conclude(o, t, outcome) ==
    CASE outcome = "abort" /\ Phase(o.s, t) \in {"active", "voting"} -> End(o, t, "abort")
      [] outcome = "commit" /\ Phase(o.s, t) = "voting" -> Acknowledged(o, t, o.id)
      [] OTHER -> o

Learn(o, t, outcome) ==
    Later(Conclude(EndBranch(Resign(o, t, outcome), t, outcome), t, outcome),
          IF outcome = "commit" THEN To(o, {Coordinator} \ {o.id}, "ack", t, Nothing) ELSE {})

-----------------------------------------------------------------------------
\* The coordinator

Lead(k, ballot, proposing, voters, yes, backoff) ==
    [client |-> k, ballot |-> ballot, proposing |-> proposing, heard |-> {}, accepted |-> Zero,
     voters |-> voters, yes |-> yes, outbid |-> 0, backoff |-> backoff]

Vote(o, t, voters) == Later(o, To(o, Configured[o.id], "vote", t, [voters |-> voters]))

\* Client k begins a transaction.  Clients begin in their order.  The name leaves when its epoch is durable.
\* Go: begin
Begin(k) ==
    /\ ~client[k].began
    /\ \A j \in Clients : j < k => client[j].began
    /\ Ready(Coordinator)
    /\ LET t == node[Coordinator].next
           o == [Out(Coordinator) EXCEPT !.s.next = <<t[1], t[2] + 1>>,
                                         !.s.txns = Put(@, t, [phase |-> "active", voters |-> {}])]
       IN Asked(Later(IF t[2] = 1 THEN Write(o, "epoch", NoTxn, t[1]) ELSE o, Answer(o, k, t, "began")),
                [client EXCEPT ![k].began = TRUE])

MayCommit(k) == client[k].enlisted = Scope[k] /\ ~client[k].asked

\* Client k asks to commit.  The coordinator is a voter too, and leads ballot 0.
\* Go: requestCommit
RequestCommit(k) ==
    /\ MayCommit(k)
    /\ Ready(Coordinator)
    /\ Phase(node[Coordinator], client[k].txn) = "active"
    /\ LET t == client[k].txn
           voters == Scope[k] \cup {Coordinator}
           voting == [Out(Coordinator) EXCEPT !.s.txns[t] = [phase |-> "voting", voters |-> voters],
                                              !.s.leads = Put(@, t, Lead(k, Zero, TRUE, voters, voters, 0))]
           o == Now(Write(voting, "voters", t, voters), To(voting, Scope[k], "prepare", t, [voters |-> voters]))
       IN Asked(IF Coordinator \in Scope[k] THEN o ELSE Vote(o, t, voters), [client EXCEPT ![k].asked = TRUE])

\* A voter has made a commit durable.  After the last one the transaction ends.
\* Go: handleAck
AckArrives(m) ==
    /\ Arrives(m, "ack")
    /\ Phase(node[m.to], m.txn) = "committed"
    /\ m.from \in node[m.to].txns[m.txn].voters
    /\ Do(Acknowledged(Out(m.to), m.txn, m.from))
HandleAck == \E m \in messages : AckArrives(m)

\* The coordinator tells a commit again to those that have not acknowledged it.
\* Go: resendDecision
ResendDecision(t) ==
    /\ Ready(Coordinator)
    /\ Phase(node[Coordinator], t) = "committed"
    /\ LET o == Out(Coordinator) IN Do(Now(o, To(o, o.s.txns[t].voters, "decision", t, Outcome("commit"))))

-----------------------------------------------------------------------------
\* Participants

\* Client k opens its branch at p.
\* Go: enlist
Enlist(k, p, readOnly) ==
    /\ readOnly => "readonly" \in Features
    /\ client[k].txn # NoTxn
    /\ p \in Scope[k] \ client[k].enlisted
    /\ Ready(p)
    /\ State(node[p], client[k].txn) = "absent"
    /\ Asked([Out(p) EXCEPT !.s.branches = Put(@, client[k].txn, Branch("enlisted", readOnly, {}))],
             [client EXCEPT ![k].enlisted = @ \cup {p}])

\* A node gives up what has not voted.
\* Go: abandon
Abandon(n, t) ==
    /\ "abandon" \in Features
    /\ Ready(n)
    /\ Phase(node[n], t) = "active" \/ State(node[n], t) = "enlisted"
    /\ LET o == EndBranch(Out(n), t, "abort") IN
       Do(IF Phase(o.s, t) = "active" THEN End(o, t, "abort") ELSE o)

\* A participant votes yes, or says that it has aborted.  One that has no branch is silent.
\* Go: handlePrepare
PrepareArrives(m) ==
    /\ Arrives(m, "prepare")
    /\ State(node[m.to], m.txn) \in {"enlisted", "aborted"}
    /\ LET o == Out(m.to)
           t == m.txn
       IN Do(IF State(o.s, t) = "aborted" THEN Now(o, To(o, {Coordinator}, "decision", t, Outcome("abort")))
             ELSE IF o.s.branches[t].readOnly THEN Vote([o EXCEPT !.s.branches = Without(@, t)], t, m.body.voters)
             ELSE Vote(SetBranch(o, t, Branch("prepared", FALSE, m.body.voters)), t, m.body.voters))
HandlePrepare == \E m \in messages : PrepareArrives(m)

\* A node is told the outcome.  A coordinator passes an abort on.
\* Go: handleDecision
DecisionArrives(m) ==
    /\ Arrives(m, "decision")
    /\ LET o == Out(m.to)
           t == m.txn
           others == IF m.body.outcome = "abort" /\ t \in DOMAIN o.s.txns
                     THEN o.s.txns[t].voters \ {m.to, m.from} ELSE {}
       IN Do(Learn(Now(o, To(o, others, "decision", t, Outcome("abort"))), t, m.body.outcome))
HandleDecision == \E m \in messages : DecisionArrives(m)

\* The application at p has made the end of a branch its own.
\* Go: forget
Forget(k, p) ==
    /\ "forget" \in Features
    /\ Ready(p)
    /\ p \notin client[k].forgotten
    /\ LET t == client[k].txn IN
       /\ <<p, t, "commit">> \in applied \/ <<p, t, "abort">> \in applied
       /\ State(node[p], t) \in {"committed", "aborted"}
       /\ Asked(Write([Out(p) EXCEPT !.s.branches = Without(@, t)], "forgotten", t, 0),
                [client EXCEPT ![k].forgotten = @ \cup {p}])

-----------------------------------------------------------------------------
\* Acceptors

Gone(s, t) == Covers(s.horizon, t)
Keep(o, t, r) == IF Gone(o.s, t) THEN o ELSE Write([o EXCEPT !.s.reports = Put(@, t, r)], "report", t, r)
Report(o, t, leader) ==
    IF Gone(o.s, t) THEN Now(o, To(o, {leader}, "gone", t, Nothing))
    ELSE Later(o, To(o, {leader}, "report", t, ReportOf(o.s, t)))

\* Phase 2b of ballot 0.  The votes are written and reported together, after the last one.
\* Go: handleVote
VoteArrives(m) ==
    /\ Arrives(m, "vote")
    /\ LET o == Out(m.to)
           t == m.txn
           old == ReportOf(o.s, t)
           r == [old EXCEPT !.voters = m.body.voters, !.yes = @ \cup {m.from}]
       IN /\ ~Gone(o.s, t)
          /\ old.promised = Zero
          /\ m.from \notin old.yes
          /\ Do(IF OutcomeOf(r) = "commit" THEN Report(Keep(o, t, r), t, Coordinator)
                ELSE [o EXCEPT !.s.reports = Put(@, t, r)])
HandleVote == \E m \in messages : VoteArrives(m)

\* Phase 1b.
\* Go: handleClaim
ClaimArrives(m) ==
    /\ Arrives(m, "claim")
    /\ LET o == Out(m.to)
           r == ReportOf(o.s, m.txn)
           b == m.body.ballot
       IN Do(Report(IF Less(r.promised, b) THEN Keep(o, m.txn, [r EXCEPT !.promised = b]) ELSE o, m.txn, m.from))
HandleClaim == \E m \in messages : ClaimArrives(m)

\* Phase 2b of higher ballots.
\* Go: handleProposal
ProposalArrives(m) ==
    /\ Arrives(m, "proposal")
    /\ LET o == Out(m.to)
           r == ReportOf(o.s, m.txn)
           b == m.body.ballot
           new == [promised |-> b, accepted |-> b, voters |-> m.body.voters, yes |-> m.body.yes]
       IN Do(Report(IF ~Less(b, r.promised) /\ b # r.accepted THEN Keep(o, m.txn, new) ELSE o, m.txn, m.from))
HandleProposal == \E m \in messages : ProposalArrives(m)

-----------------------------------------------------------------------------
\* Leaders

MaxBackoff == 5

\* Phase 1a or 2a.  A claim waits for the record of its round.
Ask(o, t) ==
    LET l == o.s.leads[t] IN
    IF l.proposing
    THEN Now(o, To(o, Configured[o.id], "proposal", t, [ballot |-> l.ballot, voters |-> l.voters, yes |-> l.yes]))
    ELSE Later(o, To(o, Configured[o.id], "claim", t, [ballot |-> l.ballot]))

Claim(o, t) ==
    LET old == IF Leads(o.s, t) THEN o.s.leads[t] ELSE Lead(0, Zero, FALSE, {}, {}, 0)
        round == Max(o.s.round, old.outbid) + 1
        voters == IF t \in DOMAIN o.s.txns THEN o.s.txns[t].voters
                  ELSE IF t \in DOMAIN o.s.branches THEN o.s.branches[t].voters ELSE {}
        backoff == IF old.outbid = 0 THEN 0 ELSE IF old.backoff = MaxBackoff THEN MaxBackoff ELSE old.backoff + 1
        l == Lead(old.client, <<round, o.id>>, FALSE, voters, {}, backoff)
    IN Ask(Write([o EXCEPT !.s.round = round, !.s.leads = Put(@, t, l)], "round", NoTxn, round), t)

Known(s, t) ==
    IF Phase(s, t) = "committed" THEN "commit" ELSE IF t \in DOMAIN s.outcomes THEN s.outcomes[t] ELSE "unknown"

\* Client k asks node n for the outcome, or asks to commit what is no longer active.
\* Go: resolve
Resolve(k, n) ==
    /\ client[k].txn # NoTxn
    /\ Ready(n)
    /\ LET t == client[k].txn
           o == Out(n)
           leading == IF Leads(o.s, t) THEN o ELSE Claim(o, t)
           next == IF Known(o.s, t) # "unknown" THEN Now(o, Answer(o, k, t, Known(o.s, t)))
                   ELSE [leading EXCEPT !.s.leads[t].client = k]
       IN /\ Phase(o.s, t) # "active"
          /\ Leads(o.s, t) => o.s.leads[t].client = 0
          /\ \/ n = Coordinator /\ MayCommit(k) /\ Asked(next, [client EXCEPT ![k].asked = TRUE])
             \/ /\ client[k].asked
                /\ n \in Resolvers \ client[k].resolved
                /\ Asked(next, [client EXCEPT ![k].resolved = @ \cup {n}])

Unbeaten(s, t) == Leads(s, t) /\ s.leads[t].ballot # Zero /\ s.leads[t].outbid = 0

\* A node has waited for too long, and starts a ballot.
\* Go: takeOver
TakeOver(n, t) ==
    /\ n \in Takers
    /\ Ready(n)
    /\ Leads(node[n], t) \/ Phase(node[n], t) = "voting" \/ State(node[n], t) = "prepared"
    /\ ~Unbeaten(node[n], t)
    /\ Do(Claim(Out(n), t))

\* A leader that nobody has outbid asks again.
\* Go: repeatBallot
RepeatBallot(n, t) ==
    /\ Ready(n)
    /\ Unbeaten(node[n], t)
    /\ Do(Ask(Out(n), t))

\* For each instance, the value of the highest ballot.
Adopt(l, r) ==
    [l EXCEPT !.voters = @ \cup r.voters,
              !.accepted = IF Less(@, r.accepted) THEN r.accepted ELSE @,
              !.yes = IF Less(l.accepted, r.accepted) THEN r.yes
                      ELSE IF l.accepted = r.accepted THEN @ \cup r.yes ELSE @]

Decide(o, t, chosen) ==
    Learn(Now(o, To(o, (chosen.voters \cup {Coordinator}) \ {o.id}, "decision", t, Outcome(OutcomeOf(chosen)))),
          t, OutcomeOf(chosen))

\* A leader counts an answer.  A majority of promises starts phase 2, and a majority of acceptances decides.
\* Go: handleReport
ReportArrives(m) ==
    /\ Arrives(m, "report")
    /\ Leads(node[m.to], m.txn)
    /\ LET t == m.txn
           r == m.body
           l == node[m.to].leads[t]
           heard == l.heard \cup {m.from}
           With(lead) == [Out(m.to) EXCEPT !.s.leads[t] = lead]
       IN IF Less(l.ballot, r.promised)
          THEN r.promised[1] > l.outbid /\ Do(With([l EXCEPT !.outbid = r.promised[1]]))
          ELSE /\ r.promised = l.ballot
               /\ m.from \notin l.heard
               /\ IF l.proposing
                  THEN /\ r.accepted = l.ballot /\ r.yes = l.yes
                       /\ Do(IF IsQuorumAt(m.to, heard) THEN Decide(Out(m.to), t, l) ELSE With([l EXCEPT !.heard = heard]))
                  ELSE Do(IF IsQuorumAt(m.to, heard) THEN Ask(With([Adopt(l, r) EXCEPT !.proposing = TRUE, !.heard = {}]), t)
                          ELSE With([Adopt(l, r) EXCEPT !.heard = heard]))
HandleReport == \E m \in messages : ReportArrives(m)

-----------------------------------------------------------------------------
\* Forgetting

\* An acceptor that keeps votes asks for the horizon.
\* Go: inquire
Inquire(n) ==
    /\ "horizon" \in Features
    /\ Ready(n)
    /\ node[n].reports # Empty
    /\ Do(Now(Out(n), To(Out(n), {Coordinator}, "inquiry", NoTxn, Nothing)))

\* The horizon waits for the disk, so that no crash takes it back.
\* Go: handleInquiry
InquiryArrives(m) ==
    /\ Arrives(m, "inquiry")
    /\ LET o == Out(m.to) IN
       Do(Later(o, To(o, {m.from}, "horizon", NoTxn, [next |-> o.s.next, open |-> DOMAIN o.s.txns])))
HandleInquiry == \E m \in messages : InquiryArrives(m)

\* An acceptor keeps a later horizon in the place of what it covers.
\* Go: handleHorizon
HorizonArrives(m) ==
    /\ Arrives(m, "horizon")
    /\ LET o == Out(m.to)
           h == m.body
           old == o.s.horizon
       IN /\ \E t \in DOMAIN o.s.reports : Covers(h, t)
          /\ Less(old.next, h.next) \/ (old.next = h.next /\ Cardinality(h.open) < Cardinality(old.open))
          /\ Do(Write([o EXCEPT !.s = Swept(@, h)], "horizon", NoTxn, h))
HandleHorizon == \E m \in messages : HorizonArrives(m)

\* A ballot came too late.  For a branch in doubt, that means abort.
\* Go: handleGone
GoneArrives(m) ==
    /\ Arrives(m, "gone")
    /\ Leads(node[m.to], m.txn)
    /\ Do(IF State(node[m.to], m.txn) = "prepared" THEN Learn(Out(m.to), m.txn, "abort")
          ELSE Resign(Out(m.to), m.txn, "unknown"))
HandleGone == \E m \in messages : GoneArrives(m)

-----------------------------------------------------------------------------
\* Disks and faults

\* The oldest batch of n becomes durable, and what waited for it leaves.
\* Go: persist
Persist(n) ==
    /\ unsynced[n] # << >>
    /\ disk' = [disk EXCEPT ![n] = Fold(@, Head(unsynced[n]).records)]
    /\ unsynced' = [unsynced EXCEPT ![n] = Tail(@)]
    /\ Leave(n, Head(unsynced[n]).effects, client)
    /\ UNCHANGED <<node, crashes>>

\* A node crashes.  Any number of the records in flight, oldest first, have reached its storage.
Crash(n) ==
    /\ crashes < MaxCrashes
    /\ n \in Crashing
    /\ node[n].up
    /\ LET records == RecordsOf(unsynced[n]) IN
       \E kept \in 0..Len(records) : disk' = [disk EXCEPT ![n] = Fold(@, SubSeq(records, 1, kept))]
    /\ node' = [node EXCEPT ![n] = [up |-> FALSE]]
    /\ unsynced' = [unsynced EXCEPT ![n] = << >>]
    /\ crashes' = crashes + 1
    /\ UNCHANGED <<messages, client, applied>>

\* A node starts from its storage, and tells its application again how branches have ended.
\* Go: recoverNode
Recover(n) ==
    /\ ~node[n].up
    /\ n \notin Mortal
    /\ node' = [node EXCEPT ![n] = Recovered(disk[n])]
    /\ applied' = applied \cup {<<n, t, IF State(disk[n], t) = "committed" THEN "commit" ELSE "abort">> :
                                t \in {u \in DOMAIN disk[n].branches : State(disk[n], u) # "prepared"}}
    /\ UNCHANGED <<disk, unsynced, messages, client, crashes>>

-----------------------------------------------------------------------------
Init ==
    /\ node = [n \in Nodes |-> Recovered(EmptyDisk)]
    /\ disk = [n \in Nodes |-> EmptyDisk]
    /\ unsynced = [n \in Nodes |-> << >>]
    /\ messages = {}
    /\ client = [k \in Clients |-> [began |-> FALSE, txn |-> NoTxn, enlisted |-> {}, asked |-> FALSE,
                                    resolved |-> {}, forgotten |-> {}, told |-> {}]]
    /\ applied = {}
    /\ crashes = 0

Next ==
    \/ \E k \in Clients : Begin(k)
    \/ \E k \in Clients : RequestCommit(k)
    \/ HandleAck
    \/ \E t \in Txns : ResendDecision(t)
    \/ \E k \in Clients, p \in Nodes, readOnly \in BOOLEAN : Enlist(k, p, readOnly)
    \/ \E n \in Nodes, t \in Txns : Abandon(n, t)
    \/ HandlePrepare
    \/ HandleDecision
    \/ \E k \in Clients, p \in Nodes : Forget(k, p)
    \/ HandleVote
    \/ HandleClaim
    \/ HandleProposal
    \/ \E k \in Clients, n \in Nodes : Resolve(k, n)
    \/ \E n \in Nodes, t \in Txns : TakeOver(n, t)
    \/ \E n \in Nodes, t \in Txns : RepeatBallot(n, t)
    \/ HandleReport
    \/ \E n \in Nodes : Inquire(n)
    \/ HandleInquiry
    \/ HandleHorizon
    \/ HandleGone
    \/ \E n \in Nodes : Persist(n)
    \/ \E n \in Nodes : Crash(n)
    \/ \E n \in Nodes : Recover(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(***************************************************************************)
(* What holds of PaxosCommit: invariants, that it refines AtomicCommit for *)
(* the transaction of each client, and that it does not block.  Messages   *)
(* stay for ever, so they are the history of each instance of Paxos.       *)
(***************************************************************************)

Sent(type, t) == {m \in messages : m.type = type /\ m.txn = t}
Begun == {k \in Clients : client[k].txn # NoTxn}
Voters(k) == Scope[k] \cup {Coordinator}
Voted(t) == {m.from : m \in Sent("vote", t)}
Applied(p, t) == {o \in {"commit", "abort"} : <<p, t, o>> \in applied}

\* The values that are chosen in the instance of p: a majority has reported to have accepted them in one ballot.
Chosen(t, p) ==
    LET accepted == {m \in Sent("report", t) : m.body.accepted # Zero \/ p \in m.body.yes}
        Value(m) == IF p \in m.body.yes THEN "yes" ELSE "no"
        Backers(m) == {o.from : o \in {x \in accepted : x.body.accepted = m.body.accepted /\ Value(x) = Value(m)}}
    IN {Value(m) : m \in {x \in accepted : IsQuorum(Backers(x))}}

AllChoseYes(k) == \A p \in Voters(k) : "yes" \in Chosen(client[k].txn, p)

-----------------------------------------------------------------------------
\* No transaction is committed in one place and aborted in another, whoever asks.
Atomicity == \A k \in Begun :
    ~({"commit", "abort"} \subseteq client[k].told \cup UNION {Applied(p, client[k].txn) : p \in Nodes})

\* Each instance chooses one value at most, and yes only if its voter has proposed that.
InstancesAgree == \A k \in Begun : \A p \in Voters(k) :
    LET chosen == Chosen(client[k].txn, p) IN
    "yes" \in chosen => chosen = {"yes"} /\ p \in Voted(client[k].txn)

\* Storage has all that an acceptor has reported, or something later, or a horizon that covers it.
ReportsAreDurable == \A m \in messages :
    m.type = "report" /\ ~Gone(disk[m.from], m.txn) =>
        LET r == ReportOf(disk[m.from], m.txn) IN
        /\ ~Less(r.promised, m.body.promised)
        /\ Less(m.body.accepted, r.accepted) \/ (m.body.accepted = r.accepted /\ m.body.yes \subseteq r.yes)

\* No horizon covers a commit of which a participant is in doubt.
ForgottenMeansDone == \A m \in messages : \A k \in Begun :
    m.type = "horizon" /\ Covers(m.body, client[k].txn) /\ AllChoseYes(k) =>
        \A p \in Scope[k] : State(disk[p], client[k].txn) # "prepared"

\* No two transactions have one name.
NamesAreUnique == \A j, k \in Begun : j # k => client[j].txn # client[k].txn

-----------------------------------------------------------------------------
(***************************************************************************)
(* Refinement.  For the transaction of client k, p has promised once it    *)
(* has voted.  The decision is to commit once all instances have chosen    *)
(* yes, whether anybody knows it or not.  It is to abort once anybody was  *)
(* told so.                                                                *)
(***************************************************************************)
TheClient == 0

One(outcomes) ==
    IF outcomes = {} THEN "none" ELSE IF Cardinality(outcomes) = 1 THEN CHOOSE o \in outcomes : TRUE ELSE "both"

ToldOf(k) == [x \in Scope[k] \cup {TheClient} |->
    One(IF x = TheClient THEN client[k].told \ {"unknown"} ELSE Applied(x, client[k].txn))]

DecisionOf(k) ==
    IF AllChoseYes(k) THEN "commit"
    ELSE IF \E x \in DOMAIN ToldOf(k) : ToldOf(k)[x] = "abort" THEN "abort"
    ELSE "none"

AC(k) == INSTANCE AtomicCommit WITH
    Participants <- Scope[k], Client <- TheClient,
    promised <- Voted(client[k].txn) \cap Scope[k], decision <- DecisionOf(k), told <- ToldOf(k)

\* The conjunction of AC(k)!Spec over all clients k.  The mapping reads three variables, and many steps change none.
RefinesAtomicCommit ==
    /\ \A k \in Clients : AC(k)!Init
    /\ [][\A k \in Clients : UNCHANGED AC(k)!vars \/ AC(k)!Next]_<<messages, client, applied>>

-----------------------------------------------------------------------------
(***************************************************************************)
(* Liveness.  Clients need do nothing.  Disks, timers and recovery are     *)
(* fair, and so is each node's handling of what was sent to it; but mortal *)
(* nodes never recover, and nothing crosses a cut.                         *)
(***************************************************************************)
Handled(m) ==
    \/ AckArrives(m) \/ PrepareArrives(m) \/ DecisionArrives(m) \/ VoteArrives(m) \/ ClaimArrives(m)
    \/ ProposalArrives(m) \/ ReportArrives(m) \/ InquiryArrives(m) \/ HorizonArrives(m) \/ GoneArrives(m)

Fairness == \A n \in Nodes :
    /\ WF_vars(Persist(n))
    /\ WF_vars(Recover(n))
    /\ WF_vars(Inquire(n))
    /\ WF_vars(\E m \in messages : m.to = n /\ Handled(m))
    /\ WF_vars(\E t \in Txns : Abandon(n, t) \/ TakeOver(n, t) \/ RepeatBallot(n, t) \/ ResendDecision(t))

FairSpec == Spec /\ Fairness

\* In the end no node that runs is in doubt.
NobodyStaysInDoubt == <>[](\A n \in Nodes : node[n].up => \A t \in Txns : State(node[n], t) # "prepared")

\* In the end coordinator and acceptors keep no transaction, in memory or in storage.  This needs all nodes.
AllIsForgotten == <>[](\A n \in Nodes :
    node[n].up /\ node[n].txns = Empty /\ node[n].reports = Empty /\ disk[n].open = Empty /\ disk[n].reports = Empty)

-----------------------------------------------------------------------------
\* Values of the default model, PaxosCommit.cfg, that a configuration file cannot express.
DefaultScope == <<{2}>>
DefaultCut == {<<1, 4>>, <<2, 4>>}
=============================================================================
