# Errors in a contractor's answers. The questions are in the service, because audit reports quote them.

q-title = Titel
answer-missing = Geben Sie eine Antwort ein.
answer-unchosen = Wählen Sie eine Antwort aus.
answer-date = Geben Sie ein Datum ein, etwa 2026-01-31.
answer-hours = Geben Sie bis zu 10.000 Stunden als Zahl ein, etwa 6 oder 1,5.
answer-share = Geben Sie eine ganze Zahl von 1 bis 99 ein.
answer-country = Wählen Sie ein Land aus der Liste.
answer-occupation = Wählen Sie einen Beruf aus der Liste.
answer-too-long = Verwenden Sie höchstens { $count } Zeichen.
answer-none-with-others = Wählen Sie entweder das Zutreffende oder „Nichts davon“, nicht beides.
answer-no-permission = Sie haben angegeben, dass Sie keine Erlaubnis haben. Ändern Sie jene Antwort oder wählen Sie hier eine andere.
answer-no-party = Sie haben angegeben, dass die Arbeit für Sie selbst war. Ändern Sie jene Antwort oder wählen Sie hier eine andere.
answer-order = Der letzte Tag darf nicht vor dem ersten liegen.
clauses-declaration = Erklärung
