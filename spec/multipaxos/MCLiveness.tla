----------------------------- MODULE MCLiveness -----------------------------
(***************************************************************************)
(* A stable majority, {1, 2}, without faults, from the moment on in which  *)
(* only the timer of node 1 fires: a proposal is applied in the end.  What *)
(* came before is what storage holds at first: node 2 has a vote that was  *)
(* not chosen, after a slot without one.  Node 3 is cut off for good.      *)
(***************************************************************************)
EXTENDS MultiPaxos

MCSession == <<1>>
MCChanges == << >>
MCDisk == <<EmptyDisk, Disk(Ballot(1, 2), 0, <<NoVote, Vote(Ballot(1, 2), Ballot(1, 2))>>), EmptyDisk>>
MCCommitted == << >>

Majority == {1, 2}

\* Records become durable, the timer fires, the client asks, the host flushes, and messages arrive.  An old message that
\* the network repeats without end is no message of another slot.
Fairness ==
    /\ \A i \in Majority : WF_vars(Persist(i))
    /\ WF_vars(ElectionTimeout(1))
    /\ WF_vars(Propose(1, 1))
    /\ WF_vars(Flush(1))
    /\ WF_vars(HandleCanvass)
    /\ WF_vars(HandleReject)
    /\ WF_vars(HandleSupport)
    /\ WF_vars(HandlePrepare)
    /\ WF_vars(HandlePromise)
    /\ WF_vars(HandleHeartbeat)
    /\ \A k \in {1, 3} : WF_vars(\E m \in messages : m.type = "accept" /\ m.first = k /\ m.chosen < 3 /\ AcceptArrives(m))
    /\ WF_vars(\E m \in messages : m.type = "accept" /\ m.chosen = 3 /\ AcceptArrives(m))
    /\ \A k \in {0, 2, 3} : WF_vars(\E m \in messages : m.type = "accepted" /\ m.last = k /\ AcceptedArrives(m))

FairSpec == Spec /\ Fairness

\* A node leads, and stays the leader.
LeaderStays == <>[](node[1].up /\ node[1].role = "leader")

\* Whoever asks it is told that its command is applied.
ProposalIsApplied == <>(ToldOf(1, "applied") # {})

\* All of the majority know in the end that everything is chosen.
EverybodyLearns == <>[](\A i \in Majority : node[i].up /\ node[i].chosen = Len(committed) /\ Last(node[i]) = node[i].chosen)
=============================================================================
