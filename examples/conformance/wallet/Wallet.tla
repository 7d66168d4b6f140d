---- MODULE Wallet ----
EXTENDS Integers
VARIABLE balance

Init == balance = 0

Deposit(amount) == balance' = balance + amount

Withdraw(amount, result) ==
  IF amount <= balance
  THEN balance' = balance - amount /\ result = balance'
  ELSE UNCHANGED balance /\ result = "insufficient"

Balance(result) == result = balance
====
