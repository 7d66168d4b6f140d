------------------------------- MODULE Proof --------------------------------
(***************************************************************************)
(* The lemmas that make the properties of LockRules inductive:             *)
(*                                                                         *)
(*     tenet spec prove spec/lock/Proof.cfg                                *)
(***************************************************************************)
EXTENDS LockRules

\* Only issued grants have a resource, or appear anywhere.
OnlyIssued ==
    /\ \A g \in Grant : g \in issued <=> resource[g] # None
    /\ held \subseteq issued
    /\ shared \subseteq issued
    /\ running \subseteq admitted
    /\ admitted \subseteq issued
    /\ \A <<g, h>> \in earlier : g \in issued /\ h \in issued

\* The counter is at or above every token, so Acquire issues a new one.
CounterIsAhead == \A g \in issued : token[g] <= last

\* A holder has the largest token of its resource, so Join issues no old one.
HolderIsLatest ==
    \A g \in issued, h \in held :
        resource[g] = resource[h] => token[g] <= token[h]

\* A guard can tell conflicting grants apart by their tokens.
TokensDiffer == \A g, h \in issued : Conflict(g, h) => token[g] # token[h]

\* A guard remembers the tokens that it has admitted.
GuardRemembers ==
    \A g \in admitted, r \in Resource :
        resource[g] = r => token[g] <= highest[r]

\* A running call has the largest token that its guard has admitted.
RunningIsLatest ==
    \A g \in admitted, h \in running :
        resource[g] = resource[h] => token[g] <= token[h]

THEOREM OnlyIssued /\ HolderIsLatest /\ TokensDiffer => ExclusiveGrants
THEOREM OnlyIssued /\ RunningIsLatest /\ TokensDiffer => MutualExclusion
THEOREM RunningIsLatest /\ TokensGrow => NoLateWrite
=============================================================================
