
# Passphrases of key files

passphrase = Passphrase
passphrase-ask = Geben Sie die Passphrase für diesen Schlüssel ein
passphrase-ask-hint = Sie haben sie beim Erstellen des Schlüssels gewählt. Sie verlässt Ihr Gerät nicht.
passphrase-show = Passphrase anzeigen
passphrase-open = Schlüssel entsperren
passphrase-leave = Abbrechen
passphrase-wrong = Die Passphrase ist falsch. Versuchen Sie es erneut. Wenn Sie sie vergessen haben, bitten Sie den Administrator Ihres Programms, den Schlüssel zu ersetzen.
passphrase-unknown = Browser unterstützen die Verschlüsselung dieser Schlüsseldatei nicht. Konvertieren Sie sie mit: attestry key protect DATEI --out NEUE-DATEI
passphrase-choose = Wählen Sie eine Passphrase
passphrase-choose-hint = Die Passphrase schützt Ihren Schlüssel, falls die Datei in fremde Hände gerät. Verwenden Sie mindestens 12 Zeichen. Ein paar Wörter hintereinander merkt man sich leicht.
passphrase-again = Passphrase bestätigen
passphrase-lost = Eine vergessene Passphrase lässt sich nicht wiederherstellen, auch nicht von diesem Dienst.
passphrase-short = Das ist zu kurz. Nehmen Sie mindestens 12 Zeichen.
passphrase-different = Die Passphrasen stimmen nicht überein. Geben Sie zweimal dieselbe ein.

# A new key for somebody who lost theirs

replace-title = Verlorenen Schlüssel ersetzen
replace-lead = Mit einem Ersatzschlüssel können Sie wieder einreichen und die Einwilligung für frühere Einreichungen widerrufen.
replace-no-key = Die Adresse ist nicht vollständig. Öffnen Sie den ganzen Link, den Sie bekommen haben.
replace-again = Ich habe den neuen Schlüssel bereits erstellt
replace-file = Wählen Sie seine Datei
replace-officers = Identität von zwei Verantwortlichen prüfen lassen
replace-officers-hint = Zwei Verantwortliche müssen den Ersatz genehmigen. Sprechen Sie mit beiden persönlich und nennen Sie Ihre neue Schlüssel-ID:
replace-number = Die ID erscheint hier, sobald Sie den Schlüssel erstellt haben.
replace-copy = Schlüssel-ID kopieren
replace-take = Neuen Schlüssel aktivieren
replace-take-hint = Das geht, sobald beide zugestimmt haben. Bis dahin können Sie diese Seite schließen. Kommen Sie mit demselben Link zurück und wählen Sie die Datei, die Sie gespeichert haben.
replace-waiting = Noch nicht: Zuerst müssen zwei Verantwortliche zustimmen. Kommen Sie mit demselben Link zurück, sobald beide das getan haben.
replace-go = Schlüssel aktivieren
replace-tool-lost = ID-DES-VERLORENEN-SCHLÜSSELS
member-again = Noch einmal einladen
member-again-hint = Das Mitglied registriert einen neuen Schlüssel, mit dem es frühere Einreichungen nicht widerrufen kann. Ist der alte Schlüssel nur verloren, ersetzen Sie ihn stattdessen.
member-lost = Einen verlorenen Schlüssel ersetzen
member-lost-hint = Ein neuer Schlüssel tritt an die Stelle von diesem. Zwei Verantwortliche müssen zustimmen.
lost-lead = Ein Ersatzschlüssel bleibt mit der bisherigen Arbeit des Mitglieds verknüpft. Könnten Dritte den verlorenen Schlüssel haben, widerrufen Sie ihn zuerst.
lost-link = Schicken Sie der Person diesen Link
lost-link-hint = Das Mitglied erstellt damit einen neuen Schlüssel. Der Link allein gewährt keinen Zugriff.
lost-meet = Identität persönlich prüfen
lost-meet-hint = Prüfen Sie die Identität und lassen Sie sich die neue Schlüssel-ID nennen. Übernehmen Sie keine ID aus einer E-Mail oder einem Brief, denn der Absender kann gefälscht sein.
lost-agree = Ersatz genehmigen
lost-number = Neue Schlüssel-ID
lost-number-hint = 43 Buchstaben, Ziffern, Bindestriche und Unterstriche.
lost-identity = Wie haben Sie die Identität geprüft?
lost-seen = Identitätsnachweise
lost-seen-hint = Zum Beispiel: einen Reisepass. Eines in jeder Zeile, ohne Namen und Nummern.
lost-second = Lassen Sie eine zweite verantwortliche Person zustimmen
lost-second-hint = Schicken Sie ihr die Adresse dieser Seite. Auch sie spricht selbst mit der Person.
identity-in-person = Persönlich
identity-video = In einem Videogespräch
identity-notary = Im Notariat; ich habe die Bescheinigung gesehen
identity-organisation = Ihre Organisation bestätigt es
