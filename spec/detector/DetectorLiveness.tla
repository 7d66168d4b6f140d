-------------------------- MODULE DetectorLiveness --------------------------
(***************************************************************************)
(* What happens in the end, if the network becomes calm.                   *)
(*                                                                         *)
(* Until the clocks have reached their last reading, anything happens that *)
(* Detector allows: messages are lost and come late, nodes are paused and  *)
(* crash.  From then on the network is calm: time passes only when all     *)
(* messages have arrived and all timers have fired that are due.  Instead  *)
(* of the clocks, what nodes remember of time moves, back by 1: so time    *)
(* goes on for ever, and there are finitely many states.                   *)
(***************************************************************************)
EXTENDS Detector

Arriving == HandlePing \/ HandleAck \/ HandleAsk \/ HandleTell

Punctual(i) ==
    LET n == node[i] IN
    On(i) => /\ n.heard = clock[i]
             /\ \A j \in Nodes : Status(n.view[j]) = Suspect => clock[i] - n.since[j] < Suspicion

Back(n) ==
    IF n = Down \/ n.phase # "on" THEN n
    ELSE [n EXCEPT !.heard = Max(@ - 1, 0), !.probe.at = Max(@ - 1, 0), !.since = [j \in Nodes |-> Max(@[j] - 1, 0)]]

Pass ==
    /\ \A i \in Probing : clock[i] = Until /\ Punctual(i)
    /\ ~ENABLED <<Arriving>>_vars
    /\ node' = [i \in Nodes |-> Back(node[i])]
    /\ messages' = {}
    /\ UNCHANGED <<clock, disk, crashes>>

Fairness ==
    /\ WF_vars(Pass)
    /\ WF_vars(HandlePing) /\ WF_vars(HandleAck) /\ WF_vars(HandleAsk) /\ WF_vars(HandleTell)
    /\ \A i \in Nodes : WF_vars(Persist(i)) /\ WF_vars(Probe(i)) /\ WF_vars(Judge(i)) /\ WF_vars(Tick(i))

FairSpec == Init /\ [][Next \/ Pass]_vars /\ Fairness

\* All that run learn of each member that crashes for good.
CrashesAreDetected == \A j \in Nodes :
    <>[](node[j] = Down) => <>[](\A i \in Nodes : On(i) => Status(node[i].view[j]) = Dead)

\* In the end, all that run take each other for alive.
TheLivingAreTrusted ==
    <>[](\A i, j \in Nodes : On(i) /\ On(j) => Status(node[i].view[j]) = Alive)
=============================================================================
