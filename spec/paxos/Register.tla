------------------------------ MODULE Register ------------------------------
(***************************************************************************)
(* A register after CASPaxos (Rystsov, 2018) at the grain of the Go        *)
(* package paxos/register: one action for each rule of the code, of the    *)
(* same name.  Each node is proposer and acceptor, and has one client.     *)
(*                                                                         *)
(* A change appends a letter of its own to the value.  So a value tells    *)
(* all changes before it, and to compare values is to check that what      *)
(* clients saw is linearizable.                                            *)
(*                                                                         *)
(* A move is the last state of an epoch, and names the nodes of the next.  *)
(*                                                                         *)
(* Network, storage, timers and effects are as in Synod.                   *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
    Nodes,          \* 1..n
    Phase1Quorums,  \* of the first epoch
    Phase2Quorums,
    Changes,        \* how many changes each client makes
    Reads,          \* how often it reads
    Deleters,       \* the nodes whose clients delete the register, each once
    Rounds,         \* the last round in which ballots begin, unless rounds are skipped
    Ahead,          \* whether nodes begin ballots ahead of their clients
    MaxCrashes

VARIABLES
    down,           \* the nodes that have crashed and not recovered
    prop,           \* what each node does for its client
    acc,            \* acc[n]: what storage holds, and will hold after each record in flight
    messages,       \* all messages ever sent
    client,         \* how many changes, reads, deletions, moves and joins each client has begun, and the least value that its answer may have
    longest,        \* the longest value that any client has seen or written
    lost,           \* the letters of changes of which clients were told that they have no effect
    deleted,        \* TRUE if a client was told that the register is deleted
    wrong,          \* TRUE if a client was given a wrong answer
    crashes

ghosts == <<client, longest, lost, deleted, wrong>>
vars == <<down, prop, acc, messages, ghosts, crashes>>

ASSUME \A P \in Phase1Quorums, Q \in Phase2Quorums : P \cap Q # {}

-----------------------------------------------------------------------------
\* The nodes of an epoch come with their quorums.  Moves[n] are those that the client of node n asks for, one after the
\* other; models replace it.
System(members, phase1, phase2) == [members |-> members, phase1 |-> phase1, phase2 |-> phase2]
Members(system) == system.members
First == System(UNION (Phase1Quorums \cup Phase2Quorums), Phase1Quorums, Phase2Quorums)
Moves == [n \in Nodes |-> << >>]
\* The nodes whose clients make changes, and those that give up ballots for higher ones; models may replace them.
Changers == Nodes
Retrying == Nodes
\* The messages that may arrive; models may leave some out.
Arriving == messages
\* Whether nodes keep the last state of a deleted register in memory, and the nodes that join late; models may replace them.
Remembers == FALSE
Late == {}

\* Ballots are numbers, ordered by epoch, round and node.  0 is none.  The opening of an epoch is its round 0, of no node.
Opening(epoch) == 1000 * epoch
EpochOf(b) == b \div 1000
Opens(b) == b % 1000 = 0
Ballot(epoch, r, n) == Opening(epoch) + (r - 1) * Cardinality(Nodes) + n
RoundOf(b) == IF Opens(b) THEN 0 ELSE ((b % 1000) - 1) \div Cardinality(Nodes) + 1
Owner(b) == (((b % 1000) - 1) % Cardinality(Nodes)) + 1

\* What acceptors vote for: the value, the last change of each node that is in it, and where the register is at: its epoch,
\* the nodes of that epoch and those of the one before.  A deleted register has no value.
Unmoved == [epoch |-> 0]
Empty == [val |-> << >>, last |-> [n \in Nodes |-> 0], deleted |-> FALSE, at |-> Unmoved]
NodesIn(epoch, at) == IF epoch = 0 THEN First ELSE IF epoch = at.epoch THEN at.nodes ELSE at.former
NodesOf(vote) == NodesIn(EpochOf(vote.bal), vote.cell.at)
Keepers(cell) == Members(NodesIn(cell.at.epoch, cell.at))
Leaving(cell) == IF cell.at = Unmoved THEN {} ELSE Members(cell.at.former) \ Keepers(cell)
NoVote == [bal |-> 0, cell |-> Empty]
Letter(n, change) == 5 * (n - 1) + change
NoValue == <<0>>    \* is no beginning of a value

\* What storage holds.  A node that has learned the last state of a deleted register is informed, and no longer votes.
\* One with empty storage is silent.
Silent == [standing |-> "silent", promised |-> 0, vote |-> NoVote]
New == [Silent EXCEPT !.standing = "voting"]
Informed(cell) == [Silent EXCEPT !.standing = "informed", !.vote.cell = cell]

Enough(answers, quorums) == \E Q \in quorums : Q \subseteq answers
IsPrefix(s, t) == Len(s) <= Len(t) /\ \A i \in DOMAIN s : s[i] = t[i]

Prepare(b, n) == [type |-> "prepare", bal |-> b, to |-> n]
Promised(b, n, vote) == [type |-> "promise", bal |-> b, from |-> n, vote |-> vote]
Accept(b, n, cell) == [type |-> "accept", bal |-> b, to |-> n, cell |-> cell]
Accepted(b, n) == [type |-> "accepted", bal |-> b, from |-> n]
Rejected(b, n, r) == [type |-> "reject", bal |-> b, from |-> n, round |-> r]
Deletion(n, q, cell) == [type |-> "deletion", from |-> n, to |-> q, cell |-> cell]
Confirmed(n, q) == [type |-> "confirmed", from |-> n, to |-> q]
Handover(n, q, vote) == [type |-> "handover", from |-> n, to |-> q, vote |-> vote]
Referral(n, q, cell) == [type |-> "referral", from |-> n, to |-> q, cell |-> cell]
Behind(n, q, epoch) == [type |-> "behind", from |-> n, to |-> q, epoch |-> epoch]

State(n) == acc[n][Len(acc[n])]
Votes(n) == State(n).standing = "voting"
Epoch(n) == EpochOf(State(n).vote.bal)
Quorums(n) == NodesOf(State(n).vote)
Others(n) == Members(Quorums(n)) \ {n}
Keeps(n) == Votes(n) /\ n \in Members(Quorums(n))
Current(m) == Keeps(m.to) /\ EpochOf(m.bal) = Epoch(m.to)
\* No state follows this one in the epoch of node n.
Final(n, cell) == cell.deleted \/ cell.at.epoch > Epoch(n)
\* What tells others of the epoch of node n, of which cell is a state.
Signpost(n, cell) == [Empty EXCEPT !.last = cell.last, !.at = [epoch |-> Epoch(n), nodes |-> Quorums(n), former |-> Quorums(n)]]
Voted(b, cell) == [New EXCEPT !.promised = b, !.vote = [bal |-> b, cell |-> cell]]
Higher(a, b) == IF b.bal > a.bal THEN b ELSE a

-----------------------------------------------------------------------------
\* The proposer.  kind is what the client has asked for.  Of a write, change is the ballot in which the client got the
\* value, before and after are the cells before and after it, and in says whether the proposal has the change.  next is a
\* ballot that was begun ahead of its client, and to is where a move goes.  ended is the last state of a deleted register
\* that storage does not have.
NoNext == [bal |-> 0, found |-> NoVote, answers |-> {}]
Idle == [next |-> NoNext, phase |-> "idle", bal |-> 0, heard |-> 0, failed |-> 0, kind |-> "read", change |-> 0, before |-> Empty, after |-> Empty,
         in |-> FALSE, to |-> Unmoved, found |-> NoVote, answers |-> {}, ended |-> Empty]
Remembered(cell) == IF Remembers THEN cell ELSE Empty
LastState(n) == IF State(n).standing = "informed" THEN State(n).vote.cell ELSE prop[n].ended

Waits(n) == prop[n].phase \in {"preparing", "accepting", "entering"}
Usable(n) == prop[n].next.bal # 0 /\ prop[n].next.bal = State(n).promised /\ RoundOf(prop[n].next.bal) > prop[n].heard
\* Who has failed several times skips rounds, to get ahead of a node that begins one after the other.
NextRound(n, failed) == LET promised == RoundOf(State(n).promised) IN
    CASE Usable(n) -> promised
      [] ~Usable(n) /\ prop[n].heard > promised -> prop[n].heard + 1 + failed \div 2
      [] ~Usable(n) /\ prop[n].heard <= promised -> promised + 1 + failed \div 2

\* What a request must see that is made now.
Least == IF deleted THEN NoValue ELSE longest

\* A client was told a value.  All such values are beginnings of the last one, no answer is older than what was seen
\* before the question, and a change that is lost is in none of them.
Saw(n, value) ==
    LET right == /\ IsPrefix(client[n].least, value)
                 /\ IsPrefix(longest, value) \/ IsPrefix(value, longest)
                 /\ \A i \in DOMAIN value : value[i] \notin lost
    IN /\ wrong' = (wrong \/ ~right)
       /\ longest' = IF right /\ Len(value) > Len(longest) THEN value ELSE longest
       /\ UNCHANGED <<lost, deleted>>

\* A quorum has accepted what p has found: the client is answered.
Answer(n, p) ==
    /\ client' = [client EXCEPT ![n].least = << >>]
    /\ CASE p.kind = "write" /\ p.in -> Saw(n, p.after.val)
         [] p.kind = "write" /\ ~p.in ->
              /\ lost' = lost \cup {p.after.val[Len(p.after.val)]}
              /\ UNCHANGED <<longest, deleted, wrong>>
         [] p.kind # "write" /\ p.found.cell.deleted ->
              /\ deleted' = TRUE
              /\ UNCHANGED <<longest, lost, wrong>>
         [] p.kind = "move" /\ ~p.found.cell.deleted -> UNCHANGED <<longest, lost, deleted, wrong>>
         [] OTHER -> Saw(n, p.found.cell.val)

\* The client of node n is sent away, because cell is a state of a later epoch without n.
Dismiss(n, cell) ==
    /\ prop' = [prop EXCEPT ![n] = Idle]
    /\ IF prop[n].kind = "write" THEN Answer(n, [prop[n] EXCEPT !.in = cell.last[n] = prop[n].change])
       ELSE /\ client' = IF Waits(n) THEN [client EXCEPT ![n].least = << >>] ELSE client
            /\ UNCHANGED <<longest, lost, deleted, wrong>>

\* Node n goes on with a state of a later epoch.  If it is a node of that epoch it votes for it, and otherwise passes it on.
Advance(n, vote, records, sent) ==
    IF n \in Members(NodesOf(vote))
    THEN /\ prop' = [prop EXCEPT ![n] = IF ~Waits(n) THEN Idle
                        ELSE [@ EXCEPT !.phase = "entering", !.bal = vote.bal, !.heard = 0, !.failed = 0, !.answers = {},
                                       !.found = NoVote, !.in = FALSE, !.next = NoNext]]
         /\ acc' = [acc EXCEPT ![n] = Append(records, Voted(vote.bal, vote.cell))]
         /\ messages' = messages \cup sent
         /\ UNCHANGED ghosts
    ELSE /\ Dismiss(n, vote.cell)
         /\ acc' = [acc EXCEPT ![n] = records]
         /\ messages' = messages \cup sent \cup {Handover(n, q, vote) : q \in Members(NodesOf(vote))}

\* A quorum has accepted what p proposes.  If the register is deleted, no state follows this one.  A move opens the next epoch.
Finish(n, p, records, sent) ==
    LET cell == p.found.cell
        released == IF p.kind = "move" /\ ~cell.deleted THEN Leaving(cell) ELSE {}
    IN IF cell.at.epoch > Epoch(n) THEN Advance(n, [bal |-> Opening(cell.at.epoch), cell |-> cell], records, sent)
       ELSE /\ Answer(n, p)
            /\ prop' = [prop EXCEPT ![n] = [Idle EXCEPT !.next = IF cell.deleted THEN NoNext ELSE p.next]]
            /\ acc' = [acc EXCEPT ![n] = IF cell.deleted THEN Append(records, Informed(cell)) ELSE records]
            /\ messages' = messages \cup sent \cup {Referral(n, q, Signpost(n, cell)) : q \in released}

\* Node n asks for votes for the next state.  records is acc[n] before its own vote, and sent what else is sent.
Propose(n, p, records, sent) ==
    LET next == CASE p.kind = "write" /\ p.found.cell = p.before -> p.after
                  [] p.kind = "delete" /\ ~Final(n, p.found.cell) -> [p.found.cell EXCEPT !.val = << >>, !.deleted = TRUE]
                  [] p.kind = "move" /\ ~Final(n, p.found.cell) /\ p.to.epoch = Epoch(n) + 1 -> [p.found.cell EXCEPT !.at = p.to]
                  [] OTHER -> p.found.cell
        vote == [bal |-> p.bal, cell |-> next]
        mayVote == p.bal >= records[Len(records)].promised
    IN
    /\ prop' = [prop EXCEPT ![n] = [p EXCEPT !.phase = "accepting", !.heard = 0, !.answers = {}, !.found = vote,
                                             !.in = p.kind = "write" /\ next.last[n] = p.change]]
    /\ acc' = [acc EXCEPT ![n] = IF mayVote THEN Append(records, Voted(p.bal, next)) ELSE records]
    /\ messages' = messages \cup sent \cup {Accept(p.bal, q, next) : q \in Others(n)}

\* p goes on after a promise, if there are enough and n itself has promised.
Promising(n, p, records, sent) ==
    LET holds == p.kind = "change" /\ ~Final(n, p.found.cell)
        enough == Enough(p.answers, Quorums(n).phase1) /\ n \in p.answers
    IN CASE enough /\ holds ->
              /\ prop' = [prop EXCEPT ![n] = [p EXCEPT !.phase = "holding", !.heard = 0, !.answers = {}]]
              /\ acc' = [acc EXCEPT ![n] = records]
              /\ messages' = messages \cup sent
         [] enough /\ ~holds -> Propose(n, p, records, sent)
         [] ~enough ->
              /\ prop' = [prop EXCEPT ![n] = p]
              /\ acc' = [acc EXCEPT ![n] = records]
              /\ messages' = messages \cup sent

\* One more node has answered, and p has its answer.
Count(n, p, records, sent) ==
    CASE p.phase = "preparing" -> Promising(n, p, records, sent) /\ UNCHANGED ghosts
      [] p.phase = "accepting" /\ Enough(p.answers, Quorums(n).phase2) -> Finish(n, p, records, sent)
      [] OTHER ->
           /\ prop' = [prop EXCEPT ![n] = p]
           /\ acc' = [acc EXCEPT ![n] = records]
           /\ messages' = messages \cup sent
           /\ UNCHANGED ghosts

\* Node n begins a ballot for its task, unless the next one was begun already.
\* It hands its state over first if others may lack one of this epoch.
Start(n, task, records, sent) ==
    LET b == Ballot(Epoch(n), NextRound(n, task.failed), n)
        next == prop[n].next
        p == [task EXCEPT !.phase = "preparing", !.bal = b, !.heard = 0, !.found = State(n).vote, !.answers = {}, !.next = NoNext]
        lacking == IF Epoch(n) > 0 /\ (Opens(State(n).vote.bal) \/ task.failed > 0) THEN Others(n) ELSE {}
    IN IF Usable(n)
       THEN Promising(n, [p EXCEPT !.found = Higher(next.found, @), !.answers = next.answers], records, sent)
       ELSE /\ prop' = [prop EXCEPT ![n] = p]
            /\ acc' = [acc EXCEPT ![n] = Append(records, [State(n) EXCEPT !.promised = b])]
            /\ messages' = messages \cup sent \cup {Prepare(b, q) : q \in Others(n)} \cup {Handover(n, q, State(n).vote) : q \in lacking}

Begin(n, task) ==
    /\ NextRound(n, prop[n].failed) <= Rounds
    /\ Keeps(n)
    /\ Start(n, task, acc[n], {})

\* A node that has never voted begins to, unless it knows that the register is deleted.
\* Go: join
Join(n) ==
    /\ n \in Late \ down /\ client[n].joins = 0
    /\ State(n).standing = "silent"
    /\ ~LastState(n).deleted
    /\ acc' = [acc EXCEPT ![n] = Append(@, New)]
    /\ client' = [client EXCEPT ![n].joins = 1]
    /\ UNCHANGED <<down, prop, messages, longest, lost, deleted, wrong, crashes>>

\* The client of node n reads.
\* Go: read
Read(n) ==
    /\ n \notin down
    /\ prop[n].phase = "idle"
    /\ client[n].reads < Reads
    /\ Begin(n, Idle)
    /\ client' = [client EXCEPT ![n].reads = @ + 1, ![n].least = Least]
    /\ UNCHANGED <<down, longest, lost, deleted, wrong, crashes>>

\* The client of node n asks for the value in order to change it.
\* Go: change
Change(n) ==
    /\ n \notin down
    /\ prop[n].phase = "idle"
    /\ n \in Changers /\ client[n].changes < Changes
    /\ Begin(n, [Idle EXCEPT !.kind = "change"])
    /\ client' = [client EXCEPT ![n].changes = @ + 1, ![n].least = Least]
    /\ UNCHANGED <<down, longest, lost, deleted, wrong, crashes>>

\* The client of node n deletes the register.
\* Go: delete
Delete(n) ==
    /\ n \notin down
    /\ prop[n].phase = "idle"
    /\ n \in Deleters /\ client[n].deletes = 0
    /\ Begin(n, [Idle EXCEPT !.kind = "delete"])
    /\ client' = [client EXCEPT ![n].deletes = 1]
    /\ UNCHANGED <<down, longest, lost, deleted, wrong, crashes>>

\* The client of node n asks for other nodes.
\* Go: move
Move(n) ==
    /\ n \notin down
    /\ prop[n].phase = "idle"
    /\ client[n].moves < Len(Moves[n])
    /\ Begin(n, [Idle EXCEPT !.kind = "move", !.to = [epoch |-> Epoch(n) + 1, nodes |-> Moves[n][client[n].moves + 1], former |-> Quorums(n)]])
    /\ client' = [client EXCEPT ![n].moves = @ + 1]
    /\ UNCHANGED <<down, longest, lost, deleted, wrong, crashes>>

\* The client of node n appends its letter to the value that it was given.
\* Go: write
Write(n) ==
    LET p == prop[n]
        before == p.found.cell
        after == [before EXCEPT !.val = Append(@, Letter(n, client[n].changes)), !.last[n] = p.bal, !.deleted = FALSE]
    IN
    /\ n \notin down
    /\ p.phase = "holding"
    /\ Propose(n, [p EXCEPT !.kind = "write", !.change = p.bal, !.before = before, !.after = after], acc[n], {})
    /\ UNCHANGED <<down, ghosts, crashes>>

\* While node n waits for votes, it begins the next ballot, unless it was overtaken.
\* Go: prepareNext
PrepareNext(n) ==
    LET p == prop[n]
        b == Ballot(Epoch(n), RoundOf(p.bal) + 1, n)
    IN
    /\ n \notin down
    /\ Ahead
    /\ p.phase = "accepting" /\ p.failed = 0 /\ p.next = NoNext /\ State(n).promised = p.bal
    /\ prop' = [prop EXCEPT ![n].next.bal = b]
    /\ acc' = [acc EXCEPT ![n] = Append(@, [State(n) EXCEPT !.promised = b])]
    /\ messages' = messages \cup {Prepare(b, q) : q \in Others(n)}
    /\ UNCHANGED <<down, ghosts, crashes>>

\* Node n gives up its ballot for a higher one.
\* Go: retry
Retry(n) ==
    /\ n \in Retrying \ down
    /\ prop[n].phase \in {"preparing", "accepting"}
    /\ ~(prop[n].phase = "preparing" /\ prop[n].heard = 0 /\ acc[n][1].promised < prop[n].bal)
    /\ Begin(n, [prop[n] EXCEPT !.in = FALSE, !.failed = @ + 1])
    /\ UNCHANGED <<down, ghosts, crashes>>

\* Node n knows of these nodes that they no longer vote.  If none does, it forgets the register.
Confirm(n, nodes, records) ==
    LET all == Keepers(State(n).vote.cell) IN
    /\ prop' = IF nodes = all THEN [prop EXCEPT ![n].answers = {}, ![n].ended = Remembered(LastState(n))]
               ELSE [prop EXCEPT ![n].answers = nodes]
    /\ acc' = [acc EXCEPT ![n] = IF nodes = all THEN Append(records, Silent) ELSE records]

\* Node n no longer votes, which is durable, and tells all others.
Tell(n, records) ==
    /\ LET cell == records[1].vote.cell IN messages' = messages \cup {Deletion(n, q, cell) : q \in (Keepers(cell) \cup Leaving(cell)) \ {n}}
    /\ Confirm(n, prop[n].answers \cup {n}, records)
    /\ UNCHANGED ghosts

\* The oldest record of node n becomes durable.  If it is of the node's own ballot, the node counts itself; otherwise
\* its answer leaves.
PersistOne(n) ==
    /\ LET before == acc[n][1]
           now == acc[n][2]
           isVote == now.vote # before.vote
           b == IF isVote THEN now.vote.bal ELSE now.promised
           sent == IF Opens(b) \/ Owner(b) = n THEN {} ELSE IF isVote THEN {Accepted(b, n)} ELSE {Promised(b, n, now.vote)}
           counts == b = prop[n].bal /\ prop[n].phase = IF isVote THEN "accepting" ELSE "preparing"
       IN IF isVote /\ b = prop[n].bal /\ prop[n].phase = "entering" THEN Start(n, prop[n], Tail(acc[n]), sent) /\ UNCHANGED ghosts ELSE
          Count(n, CASE counts -> [prop[n] EXCEPT !.answers = @ \cup {n}]
                     [] ~isVote /\ b = prop[n].next.bal -> [prop[n] EXCEPT !.next.answers = @ \cup {n}]
                     [] OTHER -> prop[n], Tail(acc[n]), sent)

\* The oldest batch of node n becomes durable.
\* Go: persist
Persist(n) ==
    /\ n \notin down
    /\ Len(acc[n]) > 1
    /\ CASE acc[n][2].standing = "voting" /\ acc[n][1].standing # "silent" -> PersistOne(n)
         [] acc[n][2].standing = "informed" -> Tell(n, Tail(acc[n]))
         [] OTHER ->
              /\ acc' = [acc EXCEPT ![n] = Tail(@)]
              /\ UNCHANGED <<prop, messages, ghosts>>
    /\ UNCHANGED <<down, crashes>>

\* An acceptor is asked to promise, or to vote.
\* Go: promise
Promise == \E m \in Arriving :
    /\ m.type = "prepare" /\ m.to \notin down /\ Current(m)
    /\ m.bal > State(m.to).promised
    /\ acc' = [acc EXCEPT ![m.to] = Append(@, [State(m.to) EXCEPT !.promised = m.bal])]
    /\ UNCHANGED <<down, prop, messages, ghosts, crashes>>

\* Go: vote
Vote == \E m \in Arriving :
    /\ m.type = "accept" /\ m.to \notin down /\ Current(m)
    /\ m.bal >= State(m.to).promised
    /\ m.bal # State(m.to).vote.bal
    /\ acc' = [acc EXCEPT ![m.to] = Append(@, Voted(m.bal, m.cell))]
    /\ UNCHANGED <<down, prop, messages, ghosts, crashes>>

\* An acceptor that has promised a higher ballot says so.
\* Go: reject
Reject == \E m \in Arriving :
    /\ m.type \in {"prepare", "accept"} /\ m.to \notin down /\ Current(m)
    /\ m.bal < State(m.to).promised
    /\ messages' = messages \cup {Rejected(m.bal, m.to, RoundOf(State(m.to).promised))}
    /\ UNCHANGED <<down, prop, acc, ghosts, crashes>>

\* The answers of other nodes arrive.
\* Go: countPromise
CountPromise == \E m \in Arriving :
    /\ m.type = "promise"
    /\ LET n == Owner(m.bal) IN
       /\ n \notin down
       /\ \/ /\ m.bal = prop[n].bal /\ prop[n].phase = "preparing" /\ m.from \notin prop[n].answers
             /\ Count(n, [prop[n] EXCEPT !.answers = @ \cup {m.from}, !.found = Higher(@, m.vote)], acc[n], {})
          \/ /\ m.bal = prop[n].next.bal /\ m.from \notin prop[n].next.answers
             /\ prop' = [prop EXCEPT ![n].next.answers = @ \cup {m.from}, ![n].next.found = Higher(@, m.vote)]
             /\ UNCHANGED <<acc, messages, ghosts>>
    /\ UNCHANGED <<down, crashes>>

\* Go: countVote
CountVote == \E m \in Arriving :
    /\ m.type = "accepted"
    /\ LET n == Owner(m.bal) IN
       /\ n \notin down
       /\ m.bal = prop[n].bal /\ prop[n].phase = "accepting" /\ m.from \notin prop[n].answers
       /\ Count(n, [prop[n] EXCEPT !.answers = @ \cup {m.from}], acc[n], {})
    /\ UNCHANGED <<down, crashes>>

\* Go: noteRound
NoteRound == \E m \in Arriving :
    /\ m.type = "reject"
    /\ LET n == Owner(m.bal) IN
       /\ n \notin down
       /\ m.bal = prop[n].bal /\ Waits(n) /\ m.round > prop[n].heard
       /\ prop' = [prop EXCEPT ![n].heard = m.round]
    /\ UNCHANGED <<down, acc, messages, ghosts, crashes>>

\* A node is told a state of a later epoch.
\* Go: enter
Enter == \E m \in Arriving :
    /\ m.type \in {"accept", "handover"} /\ m.to \notin down /\ Votes(m.to)
    /\ LET vote == IF m.type = "accept" THEN [bal |-> m.bal, cell |-> m.cell] ELSE m.vote IN
       /\ EpochOf(vote.bal) > Epoch(m.to)
       /\ ~Waits(m.to) => m.to \in Members(NodesOf(vote))
       /\ Advance(m.to, vote, acc[m.to], {})
    /\ UNCHANGED <<down, crashes>>

Asks(m) == m.type \in {"prepare", "accept", "behind"}
Asker(m) == IF m.type = "behind" THEN m.from ELSE Owner(m.bal)

\* A node answers one that is in an earlier epoch.  A vote after the opening shows that a quorum has a state of this one.
\* Go: redirect
Redirect == \E m \in Arriving :
    /\ Asks(m) /\ m.to \notin down
    /\ Epoch(m.to) > IF m.type = "behind" THEN m.epoch - 1 ELSE EpochOf(m.bal)
    /\ LET n == m.to
           vote == State(n).vote
           hands == Keeps(n) /\ (Opens(vote.bal) \/ Asker(m) \in Others(n))
       IN messages' = messages \cup {IF hands THEN Handover(n, Asker(m), vote) ELSE Referral(n, Asker(m), Signpost(n, vote.cell))}
    /\ UNCHANGED <<down, prop, acc, ghosts, crashes>>

Refers(m) == m.type = "referral" /\ m.to \notin down /\ Keeps(m.to) /\ m.cell.at.epoch > Epoch(m.to)

\* A node gives up the value, which others have.
\* Go: leave
Leave == \E m \in Arriving :
    /\ Refers(m) /\ m.to \notin Keepers(m.cell)
    /\ Dismiss(m.to, m.cell)
    /\ acc' = [acc EXCEPT ![m.to] = Append(@, Voted(Opening(m.cell.at.epoch), m.cell))]
    /\ UNCHANGED <<down, messages, crashes>>

\* A node asks the others of a later epoch for its state.
\* Go: follow
Follow == \E m \in Arriving :
    /\ Refers(m) /\ m.to \in Keepers(m.cell) /\ Waits(m.to)
    /\ messages' = messages \cup {Behind(m.to, q, m.cell.at.epoch) : q \in Keepers(m.cell) \ {m.to}}
    /\ UNCHANGED <<down, prop, acc, ghosts, crashes>>

\* A node that knows that the register is deleted tells the others alone.
\* Go: remind
Remind(n) ==
    /\ n \notin down
    /\ State(n).standing = "informed" /\ Len(acc[n]) = 1
    /\ Tell(n, acc[n])
    /\ UNCHANGED <<down, crashes>>

\* A node that votes learns that the register is deleted.
\* Go: learnDeletion
LearnDeletion == \E m \in Arriving :
    /\ m.type = "deletion" /\ m.to \notin down /\ Votes(m.to)
    /\ LET p == prop[m.to]
           has == p.kind = "write" /\ m.cell.last[m.to] = p.change
       IN IF Waits(m.to) THEN Answer(m.to, [p EXCEPT !.found.cell = m.cell, !.in = has]) ELSE UNCHANGED ghosts
    /\ prop' = [prop EXCEPT ![m.to] = IF m.to \in Keepers(m.cell) THEN [Idle EXCEPT !.answers = {m.from}] ELSE [Idle EXCEPT !.ended = Remembered(m.cell)]]
    /\ acc' = [acc EXCEPT ![m.to] = Append(@, IF m.to \in Keepers(m.cell) THEN Informed(m.cell) ELSE Silent)]
    /\ UNCHANGED <<down, messages, crashes>>

\* A node that no longer votes says so.
\* Go: confirmDeletion
ConfirmDeletion == \E m \in Arriving :
    /\ m.type = "deletion" /\ m.to \notin down /\ ~Votes(m.to) /\ Len(acc[m.to]) = 1
    /\ messages' = messages \cup {Confirmed(m.to, m.from)}
    /\ IF State(m.to).standing = "informed" THEN Confirm(m.to, prop[m.to].answers \cup {m.from}, acc[m.to])
       ELSE prop' = [prop EXCEPT ![m.to].ended = Remembered(m.cell)] /\ UNCHANGED acc
    /\ UNCHANGED <<down, ghosts, crashes>>

\* It answers ballots with the last state, from storage or from memory.
\* Go: repeatDeletion
RepeatDeletion == \E m \in Arriving :
    /\ Asks(m) /\ m.to \notin down
    /\ LastState(m.to).deleted /\ Len(acc[m.to]) = 1
    /\ messages' = messages \cup {Deletion(m.to, Asker(m), LastState(m.to))}
    /\ UNCHANGED <<down, prop, acc, ghosts, crashes>>

\* Go: countConfirmed
CountConfirmed == \E m \in Arriving :
    /\ m.type = "confirmed" /\ m.to \notin down
    /\ State(m.to).standing = "informed" /\ m.from \in Keepers(State(m.to).vote.cell) \ prop[m.to].answers
    /\ Confirm(m.to, prop[m.to].answers \cup {m.from}, acc[m.to])
    /\ UNCHANGED <<down, messages, ghosts, crashes>>

\* Faults.
Crash(n) ==
    /\ crashes < MaxCrashes
    /\ n \notin down
    /\ down' = down \cup {n}
    /\ crashes' = crashes + 1
    /\ \E i \in 1..Len(acc[n]) : acc' = [acc EXCEPT ![n] = <<@[i]>>]
    /\ prop' = [prop EXCEPT ![n] = Idle]
    /\ client' = [client EXCEPT ![n].least = << >>]
    /\ UNCHANGED <<messages, longest, lost, deleted, wrong>>

\* Go: Recover
Recover(n) ==
    /\ n \in down
    /\ down' = down \ {n}
    /\ LET b == State(n).vote.bal IN
       messages' = IF ~Opens(b) /\ Owner(b) # n THEN messages \cup {Accepted(b, n)} ELSE messages
    /\ UNCHANGED <<prop, acc, ghosts, crashes>>

-----------------------------------------------------------------------------
Init ==
    /\ down = {}
    /\ prop = [n \in Nodes |-> Idle]
    /\ acc = [n \in Nodes |-> <<IF n \in Late THEN Silent ELSE New>>]
    /\ messages = {}
    /\ client = [n \in Nodes |-> [changes |-> 0, reads |-> 0, deletes |-> 0, moves |-> 0, joins |-> 0, least |-> << >>]]
    /\ longest = << >>
    /\ lost = {}
    /\ deleted = FALSE
    /\ wrong = FALSE
    /\ crashes = 0

Next ==
    \/ \E n \in Nodes : Join(n)
    \/ \E n \in Nodes : Read(n)
    \/ \E n \in Nodes : Change(n)
    \/ \E n \in Nodes : Write(n)
    \/ \E n \in Nodes : Delete(n)
    \/ \E n \in Nodes : PrepareNext(n)
    \/ \E n \in Nodes : Retry(n)
    \/ \E n \in Nodes : Persist(n)
    \/ Promise
    \/ Vote
    \/ Reject
    \/ CountPromise
    \/ CountVote
    \/ NoteRound
    \/ \E n \in Nodes : Move(n)
    \/ Enter
    \/ Redirect
    \/ Leave
    \/ Follow
    \/ \E n \in Nodes : Remind(n)
    \/ LearnDeletion
    \/ ConfirmDeletion
    \/ RepeatDeletion
    \/ CountConfirmed
    \/ \E n \in Nodes : Crash(n)
    \/ \E n \in Nodes : Recover(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* The last ballot, if no round is skipped: the one after the last round may be begun, but is not used.
Last == (Rounds + 1) * Cardinality(Nodes)

\* What clients saw is linearizable.
Linearizable == ~wrong

\* Each state that a quorum has accepted contains all states that were accepted in lower ballots, until the register is
\* deleted.
Follows(a, b) == IF a.deleted THEN b.deleted ELSE b.deleted \/ IsPrefix(a.val, b.val)
VotedIn(b, n) == Accepted(b, n) \in messages \/ acc[n][1].vote.bal = b
Chosen(vote) == \E Q \in NodesOf(vote).phase2 : \A n \in Q : VotedIn(vote.bal, n)
\* The states that were proposed to others, or that a node has on its disk.
Proposals ==
    {[bal |-> m.bal, cell |-> m.cell] : m \in {a \in messages : a.type = "accept"}}
        \cup {acc[n][1].vote : n \in {k \in Nodes : acc[k][1].vote.bal # 0 /\ k \in Members(NodesOf(acc[k][1].vote))}}
StatesGrow == LET proposals == Proposals IN
    \A m \in proposals : Chosen(m) => \A later \in proposals : later.bal > m.bal => Follows(m.cell, later.cell)

\* A deleted register is forgotten when none of its nodes votes any more, who might have an older state.  Only a node
\* that has restarted may still join afterward.
ForgottenLast ==
    LET keepers == {n \in Nodes : \A m \in messages : m.type = "deletion" => n \in Keepers(m.cell)}
    IN (\E n \in keepers \ Late : acc[n][1].standing = "silent") =>
           \A n \in keepers : acc[n][1].standing = "voting" => n \in Late /\ crashes > 0

\* An epoch has the same nodes for all who are in it.
NodesAgree == \A n, q \in Nodes : Epoch(n) = Epoch(q) => Quorums(n) = Quorums(q)

\* A node gives up the value only when a quorum of the next nodes has had it on its disks.
LeftLast == \A n \in Nodes : Epoch(n) > 0 /\ ~Keeps(n) =>
    Enough({q \in Nodes : acc[q][1].standing = "voting" => EpochOf(acc[q][1].vote.bal) >= Epoch(n)}, Quorums(n).phase1)
=============================================================================
