# The first administrator's set-up
first-title = Attestry einrichten
first-lead = Benennen Sie Ihr erstes Programm, laden Sie Ihr Team ein und legen Sie Ihre Anmeldung an. Gespeichert wird erst im letzten Schritt.
first-invalid = Dieser Einrichtungslink ist unvollständig, verbraucht oder veraltet. Der Dienst gibt bei jedem Start einen neuen aus: Öffnen Sie den neuesten in diesem Browser, der Ihre Eingaben behält. Ist die Einrichtung abgeschlossen, melden Sie sich an.
first-you = Sie
first-name = Ihr Name
first-email = Ihre E-Mail-Adresse
first-roles = Sie werden Administrator und können als solcher keine Einreichungen lesen. Wählen Sie bei Bedarf weitere Rollen:
first-program = Organisation und erstes Programm
first-program-hint = Ein Programm ist eine Sammlung von Arbeiten mit eigenen Mitgliedern, etwa „Finanzaufgaben 2027“. Eingeladene sehen beide Namen; Sie können sie später ändern.
organization = Organisation
program-title = Titel des Programms
program-rename = Umbenennen
first-mail = E-Mail und Vier-Augen-Prinzip
first-mail-send = Test-E-Mail an mich senden
first-mail-sending = Wird gesendet …
first-mail-sent = Gesendet. Prüfen Sie Posteingang und Spam-Ordner.
first-mail-none = Es ist kein Mailserver eingerichtet, daher erhalten Sie Einladungslinks zum Weitergeben. Für den E-Mail-Versand starten Sie den Dienst mit --mail DATEI neu und öffnen den neuen Link. Dieser Browser behält Ihre Eingaben.
first-mail-unreachable = Der Dienst konnte den Mailserver nicht erreichen oder sich nicht anmelden. Prüfen Sie Server, Port, Verschlüsselung und Zugangsdaten in der Datei zu --mail, starten Sie den Dienst neu und öffnen Sie den neuen Link. Dieser Browser behält Ihre Eingaben.
first-mail-refused = Der Mailserver hat die Nachricht abgelehnt. Prüfen Sie Ihre Adresse oben und den Absender in der Datei zu --mail, und versuchen Sie es erneut.
first-mail-failed = Die Test-E-Mail ist fehlgeschlagen, siehe oben. Um ohne E-Mail abzuschließen, fahren Sie unten fort. Sie erhalten dann die Einladungslinks zum Weitergeben.
first-dual-control = Vier-Augen-Prinzip verwenden
first-dual-control-hint = Zwei Verantwortliche genehmigen jede neue interne Rolle und jede Löschung einer Identität. Es gilt, sobald Ihr Team registriert ist und zwei Administratoren oder Rechtsbeauftragte signiert haben. Danach lässt es sich nicht mehr ausschalten.
first-dual-control-needs = Dafür muss der E-Mail-Versand funktionieren.
first-team = Team einladen
first-team-hint = Die Freigabe erfordert einen Prüfer, die Löschung zwei Rechtsbeauftragte. Leere Zeilen werden übersprungen.
first-team-add = Person hinzufügen
first-same-address = Dieses Postfach ist schon aufgeführt. Jede Person braucht ein eigenes; ein +Zusatz zählt nicht.
first-finish = Anmeldung anlegen und abschließen
first-files-saved = Ihr Browser speichert zwei Dateien: eine für das Programm und eine für die Dienstverwaltung. Bewahren Sie beide sicher auf und wählen Sie bei der Anmeldung beide aus. Fehlt eine in Ihren Downloads, speichern Sie sie erneut:
setup-dual-control = Vier-Augen-Prinzip
setup-dual-control-how = Gilt noch nicht. Sobald das eingeladene Team registriert ist, werden zwei Verantwortliche um ihre Signatur gebeten.
join-hint = Dieses Programm hat noch keinen Administrator. Sie können die Rolle mit Ihrem bisherigen Passkey oder Ihrer Passphrase übernehmen oder unten jemanden einladen.
join-go = Als Administrator beitreten
dual-control-at-setup = Erster Administrator, bei der Einrichtung
dual-control-ends = { $count ->
    [one] Das Vier-Augen-Prinzip beendet { $count } offene Einladung für eine interne Rolle. Warten Sie die Registrierung ab oder senden Sie sie danach aus der Übersicht erneut.
   *[other] Das Vier-Augen-Prinzip beendet { $count } offene Einladungen für interne Rollen. Warten Sie die Registrierungen ab oder senden Sie sie danach aus der Übersicht erneut.
}
setup-mail-broken = Der Mailserver ist nicht erreichbar; E-Mails warten bis zu fünf Tage. Bitten Sie den Betreiber, die Datei zu --mail zu prüfen.
