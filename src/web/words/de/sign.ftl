
# Signing

sign-title = Lesen, dann unterschreiben
sign-lead = Genau diese Erklärungen unterschreibt Ihr Schlüssel. Danach stehen sie für immer im Register.
sign-change = Etwas ändern
sign-text = Der Text, den sie nennt:
sign-bytes = Die genauen Bytes
sign-consumers = Was Abnehmer erhalten
sign-consumers-get = Wird diese Arbeit freigegeben, erhalten Abnehmer beide Dateisätze mit den Dateinamen, Ihren öffentlichen Schlüssel mit den Zeitpunkten Ihrer Unterschriften, den erlaubten Zweck und diese Angaben. Sie unterschreiben auch diese Angaben.
sign-consumers-never = Abnehmer erhalten weder Ihren Namen noch Ihre E-Mail-Adresse noch eine andere Antwort, also auch keinen Text, den Sie eingegeben haben.
sign-go = Unterschreiben
sign-busy = Unterschreibt und prüft die Quittungen …
sign-other-key = Das ist ein anderer Schlüssel als der, mit dem Sie angemeldet sind. Wählen Sie jenen.
sign-changed = Diese Seite wurde nach dem Laden verändert. Laden Sie sie neu.
sign-done = Unterschrieben
sign-over = Sie sind nicht mehr angemeldet. Wählen Sie zum Unterschreiben Ihre Schlüsseldatei.
sign-done-hint = Ihr Browser hat jede Quittung bis zur Wurzel verfolgt, die das Register unterschrieben hat.

# Taking consent back

withdraw = Einwilligung zurücknehmen
withdraw-lead = Sobald Sie unterschreiben, darf niemand mehr Ihre Arbeit für das nutzen, was Sie zurücknehmen. Das lässt sich nicht rückgängig machen.
withdraw-scope = Was nehmen Sie zurück?
withdraw-everything = Alles
withdraw-only = Nur die Nutzung für:
withdraw-why = Warum?
withdraw-note = Mehr dazu
withdraw-erase = Auch um Löschung der Dateien bitten
withdraw-erase-hint = Darüber wird entschieden, und zwei müssen zustimmen. Es bleibt nur, dass hier etwas war.
reason-changed-mind = Ich habe es mir anders überlegt
reason-third-party-claim = Jemand anderes beansprucht sie
reason-confidential-content = Sie enthält etwas Vertrauliches
reason-personal-data = Sie sagt etwas über eine Person
reason-wrong-statement = Etwas, das ich unterschrieben habe, ist falsch
reason-other = Etwas anderes
