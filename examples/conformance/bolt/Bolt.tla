-------------------------------- MODULE Bolt --------------------------------
(* bbolt's transactions on one bucket: at most one writer, which sees its   *)
(* own writes, and readers that each see the snapshot of their beginning.   *)
EXTENDS TLC
CONSTANTS Keys, Values, Readers, Nil
VARIABLES committed, \* a function from the existing keys to their values
          writer,    \* what the write transaction sees, or Nil
          readers    \* what each open read transaction sees

Without(f, x) == [y \in DOMAIN f \ {x} |-> f[y]]

Init == committed = <<>> /\ writer = Nil /\ readers = <<>>

BeginWrite == writer = Nil /\ writer' = committed /\ UNCHANGED <<committed, readers>>
Put(k, v)  == writer # Nil /\ writer' = (k :> v) @@ writer /\ UNCHANGED <<committed, readers>>
Delete(k)  == writer # Nil /\ writer' = Without(writer, k) /\ UNCHANGED <<committed, readers>>
Commit     == writer # Nil /\ writer' = Nil /\ committed' = writer /\ UNCHANGED readers
Rollback   == writer # Nil /\ writer' = Nil /\ UNCHANGED <<committed, readers>>

BeginRead(r) == /\ r \notin DOMAIN readers
                /\ readers' = (r :> committed) @@ readers
                /\ UNCHANGED <<committed, writer>>
EndRead(r)   == /\ r \in DOMAIN readers
                /\ readers' = Without(readers, r)
                /\ UNCHANGED <<committed, writer>>

\* Closing the database waits for all transactions.
Reopen == writer = Nil /\ DOMAIN readers = {} /\ UNCHANGED <<committed, writer, readers>>

Next == \/ BeginWrite \/ Commit \/ Rollback \/ Reopen
        \/ \E k \in Keys : Delete(k) \/ \E v \in Values : Put(k, v)
        \/ \E r \in Readers : BeginRead(r) \/ EndRead(r)
=============================================================================
