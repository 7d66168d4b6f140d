------------------------------- MODULE Synod -------------------------------
(***************************************************************************)
(* The Synod of Lamport's "Paxos Made Simple" (PMS) at the grain of the Go *)
(* package paxos: one action for each rule of the code, of the same name,  *)
(* with storage, records in flight, crashes, recovery, and acceptors that  *)
(* have lost their disk.                                                   *)
(*                                                                         *)
(* The comment of an action ends with the function that implements it.     *)
(*                                                                         *)
(* The network may lose, duplicate and reorder: messages is the set of all *)
(* that were ever sent, and one of them is lost by never being received.   *)
(* Timers have no variables: each is pending exactly in the state that     *)
(* sets it, and may fire at any moment.  Effects that wait for a record    *)
(* happen when that record is persisted.                                   *)
(***************************************************************************)
EXTENDS Integers, Sequences, FiniteSets

CONSTANTS
    Acceptors,      \* numbers from 1 on
    Proposers,      \* the numbers after them
    Phase1Quorums,
    Phase2Quorums,
    Clients,        \* 1..n: client k proposes the value k
    Home,           \* Home[k]: the proposer that client k asks
    Rounds,         \* the last round of ballots
    Losing,         \* the acceptors that may lose their disk, each once
    MaxCrashes,     \* how many crashes there are at most
    Crashing        \* the nodes that may crash

VARIABLES
    down,           \* the nodes that have crashed and not recovered
    prop,           \* the proposers' volatile state
    round,          \* round[p]: the last round that is in the storage of proposer p
    acc,            \* acc[a]: what storage holds, and will hold after each record in flight
    messages,       \* all messages ever sent
    client,         \* what clients did and were told
    rejoined,       \* the acceptors that have lost their disk
    crashes         \* how many crashes there were

vars == <<down, prop, round, acc, messages, client, rejoined, crashes>>

Nodes == Acceptors \cup Proposers

ASSUME
    /\ Acceptors \cap Proposers = {}
    /\ \A P \in Phase1Quorums, Q \in Phase2Quorums : P \cap Q # {} /\ P \cup Q \subseteq Acceptors
    /\ \A k \in Clients : Home[k] \in Proposers
    /\ Losing \subseteq Acceptors

-----------------------------------------------------------------------------
\* Ballots are numbers, ordered by round and then by proposer.  0 is none.

First == CHOOSE p \in Proposers : \A q \in Proposers : p <= q
Last == Rounds * Cardinality(Proposers)
Ballot(r, p) == IF r = 0 THEN 0 ELSE (r - 1) * Cardinality(Proposers) + (p - First) + 1
RoundOf(b) == IF b = 0 THEN 0 ELSE (b - 1) \div Cardinality(Proposers) + 1
Owner(b) == First + ((b - 1) % Cardinality(Proposers))

NoVote == [bal |-> 0, val |-> 0]

\* A set of answers is enough if there is a quorum in it.
Enough(answers, quorums) == \E Q \in quorums : Q \subseteq answers

-----------------------------------------------------------------------------
\* Messages

Prepare(b, a) == [type |-> "prepare", bal |-> b, from |-> Owner(b), to |-> a]
Promise(b, a, vote) == [type |-> "promise", bal |-> b, from |-> a, to |-> Owner(b), vote |-> vote]
Accept(b, a, v) == [type |-> "accept", bal |-> b, from |-> Owner(b), to |-> a, val |-> v]
Accepted(b, a) == [type |-> "accepted", bal |-> b, from |-> a, to |-> Owner(b)]
Reject(b, a, r) == [type |-> "reject", bal |-> b, from |-> a, to |-> Owner(b), round |-> r]
Decision(from, to, v) == [type |-> "decision", from |-> from, to |-> to, val |-> v]
Inquiry(a, p) == [type |-> "inquiry", from |-> a, to |-> p]

Send(ms) == messages' = messages \cup ms

\* A message that arrives at a node that runs.
Arrives(m, type) == m.type = type /\ m.to \notin down

-----------------------------------------------------------------------------
\* Proposers, which are learners, too.

Idle(r) == [phase |-> "idle", round |-> r, heard |-> 0, failed |-> 0, own |-> 0, vote |-> NoVote, answers |-> {}]
Decided(r, v) == [Idle(r) EXCEPT !.phase = "decided", !.vote.val = v]

Active(p) == prop[p].phase \in {"preparing", "accepting"}
BallotOf(p) == Ballot(prop[p].round, p)
NextRound(p) == IF prop[p].heard > prop[p].round THEN prop[p].heard + 1 ELSE prop[p].round + 1

\* Proposer p begins a ballot for its client's value, after so many that have failed.  Its round goes to the disk.
Begin(p, own, failed) ==
    /\ NextRound(p) <= Rounds
    /\ prop' = [prop EXCEPT ![p] = [Idle(NextRound(p)) EXCEPT !.phase = "preparing", !.own = own, !.failed = failed]]

\* Proposer p knows the chosen value, and tells all clients that wait.
Decide(p, v) ==
    /\ prop' = [prop EXCEPT ![p] = Decided(@.round, v)]
    /\ client' = [k \in Clients |->
         IF Home[k] = p /\ client[k].waiting /\ client[k].told = 0 THEN [client[k] EXCEPT !.told = v] ELSE client[k]]

\* Client k asks its proposer, which tells it the decision or begins a ballot.
\* Go: propose
Propose(k) ==
    LET p == Home[k] IN
    /\ p \notin down
    /\ ~client[k].waiting
    /\ client' = [client EXCEPT ![k] = [asked |-> TRUE, waiting |-> TRUE,
                                        told |-> IF prop[p].phase = "decided" THEN prop[p].vote.val ELSE 0]]
    /\ IF prop[p].phase = "idle" THEN Begin(p, k, 0) ELSE UNCHANGED prop
    /\ UNCHANGED <<down, round, acc, messages, rejoined, crashes>>

\* Proposer p gives up its ballot for a higher one.
\* Go: phase1a
Phase1a(p) ==
    /\ p \notin down
    /\ Active(p)
    /\ round[p] = prop[p].round
    /\ Begin(p, prop[p].own, prop[p].failed + 1)
    /\ UNCHANGED <<down, round, acc, messages, client, rejoined, crashes>>

\* The round of proposer p is durable: it asks for promises.
\* Go: persistProposer
PersistProposer(p) ==
    /\ p \notin down
    /\ round[p] # prop[p].round
    /\ round' = [round EXCEPT ![p] = prop[p].round]
    /\ Send({Prepare(BallotOf(p), a) : a \in Acceptors})
    /\ UNCHANGED <<down, prop, acc, client, rejoined, crashes>>

\* A promise arrives.  With a quorum of them, the proposer asks for votes for the value of the highest vote, or for its
\* client's value if there is no vote.
\* Go: phase2a
Phase2a == \E m \in messages :
    /\ Arrives(m, "promise")
    /\ LET p == m.to
           answers == prop[p].answers \cup {m.from}
           vote == IF m.vote.bal > prop[p].vote.bal THEN m.vote ELSE prop[p].vote
           v == IF vote.bal = 0 THEN prop[p].own ELSE vote.val
       IN
       /\ m.bal = BallotOf(p)
       /\ prop[p].phase = "preparing"
       /\ m.from \notin prop[p].answers
       /\ IF Enough(answers, Phase1Quorums)
          THEN /\ prop' = [prop EXCEPT ![p].phase = "accepting", ![p].heard = 0, ![p].answers = {}, ![p].vote = [bal |-> m.bal, val |-> v]]
               /\ Send({Accept(m.bal, a, v) : a \in Acceptors})
          ELSE /\ prop' = [prop EXCEPT ![p].answers = answers, ![p].vote = vote]
               /\ UNCHANGED messages
    /\ UNCHANGED <<down, round, acc, client, rejoined, crashes>>

\* An acceptor has promised a higher ballot.
\* Go: handleReject
HandleReject == \E m \in messages :
    /\ Arrives(m, "reject")
    /\ m.bal = BallotOf(m.to)
    /\ Active(m.to)
    /\ m.round > prop[m.to].heard
    /\ prop' = [prop EXCEPT ![m.to].heard = m.round]
    /\ UNCHANGED <<down, round, acc, messages, client, rejoined, crashes>>

\* A vote arrives.  With a quorum of them the value is chosen.
\* Go: learn
Learn == \E m \in messages :
    /\ Arrives(m, "accepted")
    /\ LET p == m.to
           answers == prop[p].answers \cup {m.from}
       IN
       /\ m.bal = BallotOf(p)
       /\ prop[p].phase = "accepting"
       /\ m.from \notin prop[p].answers
       /\ IF Enough(answers, Phase2Quorums)
          THEN /\ Decide(p, prop[p].vote.val)
               /\ Send({Decision(p, q, prop[p].vote.val) : q \in Proposers \ {p}})
          ELSE /\ prop' = [prop EXCEPT ![p].answers = answers]
               /\ UNCHANGED <<messages, client>>
    /\ UNCHANGED <<down, round, acc, rejoined, crashes>>

\* A proposer learns the decision from another node.
\* Go: handleDecision
HandleDecision == \E m \in messages :
    /\ Arrives(m, "decision")
    /\ m.to \in Proposers
    /\ prop[m.to].phase # "decided"
    /\ Decide(m.to, m.val)
    /\ UNCHANGED <<down, round, acc, messages, rejoined, crashes>>

\* A proposer that knows the decision tells it to an acceptor that cannot vote.
\* Go: handleInquiry
HandleInquiry == \E m \in messages :
    /\ Arrives(m, "inquiry")
    /\ prop[m.to].phase = "decided"
    /\ Send({Decision(m.to, m.from, prop[m.to].vote.val)})
    /\ UNCHANGED <<down, prop, round, acc, client, rejoined, crashes>>

-----------------------------------------------------------------------------
\* Acceptors.  One with empty storage is silent: it may have forgotten a promise.

Silent == [standing |-> "silent", promised |-> 0, vote |-> NoVote]
New == [Silent EXCEPT !.standing = "voting"]
Informed(v) == [Silent EXCEPT !.standing = "informed", !.vote.val = v]

State(a) == acc[a][Len(acc[a])]
Writes(a, s) == acc' = [acc EXCEPT ![a] = Append(@, s)]

\* The acceptor has promised a higher ballot, and says so.
Rejects(a, b) ==
    /\ b < State(a).promised
    /\ Send({Reject(b, a, RoundOf(State(a).promised))})
    /\ UNCHANGED acc

\* An acceptor is asked to promise.
\* Go: phase1b
Phase1b == \E m \in messages :
    /\ Arrives(m, "prepare")
    /\ State(m.to).standing = "voting"
    /\ IF m.bal > State(m.to).promised
       THEN Writes(m.to, [State(m.to) EXCEPT !.promised = m.bal]) /\ UNCHANGED messages
       ELSE Rejects(m.to, m.bal)
    /\ UNCHANGED <<down, prop, round, client, rejoined, crashes>>

\* An acceptor is asked to vote.
\* Go: phase2b
Phase2b == \E m \in messages :
    /\ Arrives(m, "accept")
    /\ State(m.to).standing = "voting"
    /\ IF m.bal >= State(m.to).promised /\ m.bal # State(m.to).vote.bal
       THEN /\ Writes(m.to, [standing |-> "voting", promised |-> m.bal, vote |-> [bal |-> m.bal, val |-> m.val]])
            /\ UNCHANGED messages
       ELSE Rejects(m.to, m.bal)
    /\ UNCHANGED <<down, prop, round, client, rejoined, crashes>>

\* The oldest record of acceptor a becomes durable, and the answer that has waited for it leaves.
\* Go: persistAcceptor
PersistAcceptor(a) ==
    /\ a \notin down
    /\ Len(acc[a]) > 1
    /\ acc' = [acc EXCEPT ![a] = Tail(@)]
    /\ LET before == acc[a][1]
           now == acc[a][2]
       IN CASE now.standing # "voting" -> UNCHANGED messages
            [] now.standing = "voting" /\ now.vote # before.vote -> Send({Accepted(now.vote.bal, a)})
            [] now.standing = "voting" /\ now.vote = before.vote -> Send({Promise(now.promised, a, now.vote)})
    /\ UNCHANGED <<down, prop, round, client, rejoined, crashes>>

\* Acceptor a has lost its disk, and joins again.
\* Go: join
Join(a) ==
    /\ a \notin down \cup rejoined
    /\ Writes(a, Silent)
    /\ rejoined' = rejoined \cup {a}
    /\ UNCHANGED <<down, prop, round, messages, client, crashes>>

\* A silent acceptor asks for the decision.
\* Go: inquire
Inquire(a) ==
    /\ a \notin down
    /\ State(a).standing = "silent"
    /\ Send({Inquiry(a, p) : p \in Proposers})
    /\ UNCHANGED <<down, prop, round, acc, client, rejoined, crashes>>

\* A silent acceptor is told the decision.
\* Go: adoptDecision
AdoptDecision == \E m \in messages :
    /\ Arrives(m, "decision")
    /\ m.to \in Acceptors
    /\ State(m.to).standing = "silent"
    /\ Writes(m.to, Informed(m.val))
    /\ UNCHANGED <<down, prop, round, messages, client, rejoined, crashes>>

\* An acceptor that knows the decision answers with it.
\* Go: repeatDecision
RepeatDecision == \E m \in messages :
    /\ Arrives(m, "prepare") \/ Arrives(m, "accept")
    /\ State(m.to).standing = "informed"
    /\ Send({Decision(m.to, m.from, State(m.to).vote.val)})
    /\ UNCHANGED <<down, prop, round, acc, client, rejoined, crashes>>

-----------------------------------------------------------------------------
\* Faults

\* A node crashes.  Any number of its records in flight, oldest first, have reached its storage.  Clients that wait for
\* a proposer get no answer, and may ask again.
Crash(n) ==
    /\ crashes < MaxCrashes
    /\ n \in Crashing \ down
    /\ down' = down \cup {n}
    /\ crashes' = crashes + 1
    /\ IF n \in Proposers
       THEN /\ \E r \in {round[n], prop[n].round} :
                 /\ round' = [round EXCEPT ![n] = r]
                 /\ prop' = [prop EXCEPT ![n] = Idle(r)]
            /\ client' = [k \in Clients |->
                 IF Home[k] = n /\ client[k].told = 0 THEN [client[k] EXCEPT !.waiting = FALSE] ELSE client[k]]
            /\ UNCHANGED acc
       ELSE /\ \E i \in 1..Len(acc[n]) : acc' = [acc EXCEPT ![n] = <<@[i]>>]
            /\ UNCHANGED <<round, prop, client>>
    /\ UNCHANGED <<messages, rejoined>>

\* A node that is down starts from what its storage holds.  An acceptor tells its last vote again.
\* Go: Recover
Recover(n) ==
    /\ n \in down
    /\ down' = down \ {n}
    /\ IF n \in Acceptors /\ State(n).vote.bal # 0 THEN Send({Accepted(State(n).vote.bal, n)}) ELSE UNCHANGED messages
    /\ UNCHANGED <<prop, round, acc, client, rejoined, crashes>>

-----------------------------------------------------------------------------
Init ==
    /\ down = {}
    /\ prop = [p \in Proposers |-> Idle(0)]
    /\ round = [p \in Proposers |-> 0]
    /\ acc = [a \in Acceptors |-> <<New>>]
    /\ messages = {}
    /\ client = [k \in Clients |-> [asked |-> FALSE, waiting |-> FALSE, told |-> 0]]
    /\ rejoined = {}
    /\ crashes = 0

\* TLC names an edge by the outermost action whose parameters are constants: so messages are found inside the actions.
Next ==
    \/ \E k \in Clients : Propose(k)
    \/ \E p \in Proposers : Phase1a(p)
    \/ \E p \in Proposers : PersistProposer(p)
    \/ Phase1b
    \/ Phase2a
    \/ Phase2b
    \/ Learn
    \/ HandleReject
    \/ HandleDecision
    \/ HandleInquiry
    \/ \E a \in Acceptors : PersistAcceptor(a)
    \/ \E a \in Losing : Join(a)
    \/ \E a \in Acceptors : Inquire(a)
    \/ AdoptDecision
    \/ RepeatDecision
    \/ \E n \in Nodes : Crash(n)
    \/ \E n \in Nodes : Recover(n)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
(***************************************************************************)
(* What holds of Synod: types, invariants, that it refines Paxos, and, if  *)
(* proposers give each other time, that clients are told the decision.     *)
(***************************************************************************)

\* Types

Values == Clients
Ballots == 1..Last
Votes == [bal : 0..Last, val : {0} \cup Values]

IsMessage(m) ==
    /\ m.from \in Nodes
    /\ m.to \in Nodes
    /\ CASE m.type \in {"prepare", "accepted"} -> m.bal \in Ballots
         [] m.type = "promise" -> m.bal \in Ballots /\ m.vote \in Votes
         [] m.type = "accept" -> m.bal \in Ballots /\ m.val \in Values
         [] m.type = "reject" -> m.bal \in Ballots /\ m.round \in 1..Rounds
         [] m.type = "decision" -> m.val \in Values
         [] m.type = "inquiry" -> TRUE

TypeOK ==
    /\ down \subseteq Nodes
    /\ prop \in [Proposers -> [phase : {"idle", "preparing", "accepting", "decided"}, round : 0..Rounds, heard : 0..Rounds, failed : 0..Rounds,
                               own : {0} \cup Clients, vote : Votes, answers : SUBSET Acceptors]]
    /\ round \in [Proposers -> 0..Rounds]
    /\ \A a \in Acceptors : \A i \in DOMAIN acc[a] :
         acc[a][i] \in [standing : {"silent", "voting", "informed"}, promised : 0..Last, vote : Votes]
    /\ \A m \in messages : IsMessage(m)
    /\ client \in [Clients -> [asked : BOOLEAN, waiting : BOOLEAN, told : {0} \cup Values]]
    /\ rejoined \subseteq Losing
    /\ crashes \in 0..MaxCrashes

-----------------------------------------------------------------------------
(***************************************************************************)
(* Refinement.  An acceptor has voted in a ballot once it has said so, or  *)
(* its storage holds the vote: it will say so.  Who has lost its disk      *)
(* takes part in no ballot, as if it had promised the last one.            *)
(***************************************************************************)
Disk(a) == acc[a][1]
VotedBy(a) == {b \in Ballots : Accepted(b, a) \in messages \/ Disk(a).vote.bal = b}
ProposedIn(b) == LET sent == {m \in messages : m.type = "accept" /\ m.bal = b} IN
    IF sent = {} THEN 0 ELSE (CHOOSE m \in sent : TRUE).val

P == INSTANCE Paxos WITH
    promised <- [a \in Acceptors |-> IF Disk(a).standing = "voting" THEN Disk(a).promised ELSE Last],
    proposed <- [b \in Ballots |-> ProposedIn(b)],
    voted <- [a \in Acceptors |-> VotedBy(a)]

RefinesPaxos == P!Spec

-----------------------------------------------------------------------------
\* Invariants

\* What anybody takes for the decision.
Told == {client[k].told : k \in Clients} \cup {prop[p].vote.val : p \in {q \in Proposers : prop[q].phase = "decided"}}
        \cup {m.val : m \in {d \in messages : d.type = "decision"}}
        \cup {Disk(a).vote.val : a \in {c \in Acceptors : Disk(c).standing = "informed"}}

\* What anybody takes for the decision is chosen, and some client has asked for it.
DecisionsAreChosen == \A v \in Told \ {0} :
    /\ \E b \in Ballots : P!Chosen(b) /\ ProposedIn(b) = v
    /\ client[v].asked

\* All are told the same.
Agreement == \A v, w \in Told \ {0} : v = w

\* A proposer proposes one value in a ballot.
OneValueABallot == \A m, n \in messages : m.type = "accept" /\ n.type = "accept" /\ m.bal = n.bal => m.val = n.val

\* What an acceptor tells with a promise is a vote of its own.
PromisesAreTrue == \A m \in messages : m.type = "promise" /\ m.vote.bal # 0 =>
    m.vote.bal \in VotedBy(m.from) /\ m.vote.val = ProposedIn(m.vote.bal)

\* What an acceptor has said is in its storage, unless it has lost it.
PromisesAreDurable == \A m \in messages :
    m.type \in {"promise", "accepted"} /\ m.from \notin rejoined => m.bal <= Disk(m.from).promised

-----------------------------------------------------------------------------
\* Values of the default model, Synod.cfg, that a configuration file cannot express.
DefaultHome == <<3, 4>>
=============================================================================
