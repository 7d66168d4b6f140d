------------------------------- MODULE Gossip -------------------------------
(***************************************************************************)
(* Membership without a disk, in which departed members are forgotten: the *)
(* rules that detector/internal/mesh adds to the probes of Detector.       *)
(*                                                                         *)
(* One observer watches the successive processes of one name.  The other   *)
(* members are its environment: at any time, they may claim that any       *)
(* process that has ever run is alive or dead.  That covers gossip of any  *)
(* age, as from a member that was paused.  Detector is reduced to its      *)
(* verdict, which may be wrong.  Times count down on the observer's clock; *)
(* the processes have no clock and no storage.                             *)
(***************************************************************************)
EXTENDS Integers

CONSTANTS
    MaxStarts,      \* how many processes there are
    MaxMistakes,    \* how many verdicts may be wrong
    Validity,       \* how long a nonce or a cookie is valid
    Retention       \* how long a departed process is remembered

VARIABLES
    starts,         \* how many processes have started
    running,        \* the ID of the running process, or 0
    view,           \* the status of each ID at the observer
    kept,           \* how much longer it remembers each dead ID
    nonce,          \* how much longer its last nonce for each ID is valid
    responses,      \* the IDs that have responded to that nonce; a response may arrive at any time
    mistakes,       \* how many verdicts were wrong
    buried          \* history: the IDs that were declared dead after their process had stopped

vars == <<starts, running, view, kept, nonce, responses, mistakes, buried>>

IDs == 1..MaxStarts

\* A counter stands for random IDs that do not collide.
\* Go: drawIdentity
DrawIdentity ==
    /\ running = 0 /\ starts < MaxStarts
    /\ starts' = starts + 1
    /\ running' = starts + 1
    /\ UNCHANGED <<view, kept, nonce, responses, mistakes, buried>>

Crash ==
    /\ running # 0
    /\ running' = 0
    /\ UNCHANGED <<starts, view, kept, nonce, responses, mistakes, buried>>

\* Earlier responses do not match the new nonce.
\* Go: startGreeting
StartGreeting(i) ==
    /\ i <= starts /\ nonce[i] = 0
    /\ nonce' = [nonce EXCEPT ![i] = Validity]
    /\ responses' = responses \ {i}
    /\ UNCHANGED <<starts, running, view, kept, mistakes, buried>>

\* Go: handleIntro
HandleIntro(i) ==
    /\ running = i /\ nonce[i] > 0
    /\ responses' = responses \cup {i}
    /\ UNCHANGED <<starts, running, view, kept, nonce, mistakes, buried>>

\* Go: admit
Admit(i) ==
    /\ view[i] = "unknown"
    /\ i \in responses /\ nonce[i] > 0
    /\ view' = [view EXCEPT ![i] = "alive"]
    /\ UNCHANGED <<starts, running, kept, nonce, responses, mistakes, buried>>

\* Hearsay only raises and withdraws suspicions of live members.
\* Go: screen
Screen(i, claim) ==
    /\ i <= starts
    /\ view[i] \in {"alive", "suspect"}
    /\ view' = [view EXCEPT ![i] = IF claim = "dead" THEN "suspect" ELSE claim]
    /\ UNCHANGED <<starts, running, kept, nonce, responses, mistakes, buried>>

\* The process fails its probes, or has left.
\* Go: depart
Depart(i) ==
    /\ view[i] \in {"alive", "suspect"}
    /\ IF running = i THEN mistakes < MaxMistakes /\ mistakes' = mistakes + 1 /\ UNCHANGED buried
                      ELSE buried' = buried \cup {i} /\ UNCHANGED mistakes
    /\ view' = [view EXCEPT ![i] = "dead"]
    /\ kept' = [kept EXCEPT ![i] = Retention]
    /\ UNCHANGED <<starts, running, nonce, responses>>

\* Go: forget
Forget(i) ==
    /\ view[i] = "dead" /\ kept[i] = 0
    /\ view' = [view EXCEPT ![i] = "unknown"]
    /\ UNCHANGED <<starts, running, kept, nonce, responses, mistakes, buried>>

Later(times) == [i \in IDs |-> IF times[i] > 0 THEN times[i] - 1 ELSE 0]

Tick ==
    /\ kept' = Later(kept) /\ nonce' = Later(nonce)
    /\ UNCHANGED <<starts, running, view, responses, mistakes, buried>>

Init ==
    /\ starts = 0 /\ running = 0 /\ mistakes = 0
    /\ view = [i \in IDs |-> "unknown"]
    /\ kept = [i \in IDs |-> 0] /\ nonce = [i \in IDs |-> 0]
    /\ responses = {} /\ buried = {}

Next ==
    \/ DrawIdentity \/ Crash \/ Tick
    \/ \E i \in IDs : StartGreeting(i) \/ HandleIntro(i) \/ Admit(i) \/ Depart(i) \/ Forget(i)
    \/ \E i \in IDs, claim \in {"alive", "dead"} : Screen(i, claim)

\* Crashes are detected, and of infinitely many handshakes some complete in time.
Fairness ==
    /\ WF_vars(Tick)
    /\ \A i \in IDs :
         /\ WF_vars(StartGreeting(i)) /\ SF_vars(HandleIntro(i)) /\ SF_vars(Admit(i))
         /\ WF_vars(running # i /\ Depart(i)) /\ WF_vars(Forget(i))

FairSpec == Init /\ [][Next]_vars /\ Fairness

-----------------------------------------------------------------------------
Listed(i) == view[i] \in {"alive", "suspect"}

\* A process that has stopped and was declared dead never returns, even once it is forgotten.
NoResurrection == \A i \in buried : ~Listed(i)

\* Only the observer's own mistake marks a running process as dead: no hearsay, and no verdict on its predecessor.
DeathsAreFirstHand == running # 0 /\ view[running] = "dead" => mistakes > 0

TheDepartedAreForgotten == \A i \in IDs : <>[](running # i) => <>[](view[i] = "unknown")

TheRunningAreListed == \A i \in IDs : <>[](running = i) => <>[]Listed(i)
=============================================================================
