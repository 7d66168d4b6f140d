------------------------------- MODULE Serial -------------------------------
(***************************************************************************)
(* A store that carries out one transaction after the other.  For each key *)
(* it has the transactions that have written it, in their order.  A        *)
(* transaction is a record: its id; pairs of a key and the writer that it  *)
(* saw there, or 0; the keys that it writes; and the transactions that had *)
(* ended when it began.                                                    *)
(***************************************************************************)
EXTENDS Integers, Sequences

Last(writers) == IF writers = << >> THEN 0 ELSE writers[Len(writers)]

\* The store can go on with the transactions of rest, and end as final.
RECURSIVE Leads(_, _, _)
Leads(store, rest, final) ==
    IF rest = {} THEN store = final
    ELSE \E t \in rest :
        /\ \A u \in rest : u.id \notin t.after
        /\ \A read \in t.reads : Last(store[read[1]]) = read[2]
        /\ Leads([k \in DOMAIN store |-> IF k \in t.writes THEN Append(store[k], t.id) ELSE store[k]], rest \ {t}, final)

\* Strict serializability (Papadimitriou, 1979): such a store explains the transactions, and what they have left.
Explains(transactions, final) == Leads([k \in DOMAIN final |-> << >>], transactions, final)
=============================================================================
