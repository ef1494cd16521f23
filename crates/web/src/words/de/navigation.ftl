# Menu and counts
nav-all-submissions = Einreichungen
nav-removals = Löschaufforderungen
remind-holds = { $count ->
    [one] Ein Legal Hold wartet auf Ihre Bestätigung
   *[other] { $count } Legal Holds warten auf Ihre Bestätigung
}
remind-approvals = { $count ->
    [one] Eine Anfrage wartet auf Ihre Genehmigung
   *[other] { $count } Anfragen warten auf Ihre Genehmigung
}
count-your-turn = Warten auf Sie
count-open-cases = Offene Fälle
count-due-soon = Fällig binnen 7 Tagen
count-overdue = Überfällig
review-oldest = Älteste ungeprüfte Einreichung:
intake-title = Eingang
intake-total = { $count ->
    [one] { $count } Einreichung in den letzten 30 Tagen, auch unvollständige, nach Tag (UTC)
   *[other] { $count } Einreichungen in den letzten 30 Tagen, auch unvollständige, nach Tag (UTC)
}
intake-day = { $day }.

# The program switcher
program-operations = Dienstverwaltung
programs-title = Ihre Programme
programs-switch = Programm wechseln
programs-lead = Jedes Programm hat eigene Mitglieder, Arbeiten und Signaturschlüssel. Der Wechsel gilt für alle offenen Tabs.
programs-current = Aktuell
programs-missing = Fehlt ein Programm?
programs-missing-hint = Die Liste zeigt die Programme, die Ihr Passkey, Ihre Passphrase oder Ihre Schlüsseldateien bei der Anmeldung geöffnet haben. Hat ein anderes Programm einen eigenen Passkey oder eine eigene Passphrase, melden Sie sich einmal damit an und ergänzen Sie dort Ihre übliche Anmeldemethode.
programs-sign-in = Erneut anmelden
fault-other-program = Der Link gehört vielleicht zu einem anderen Ihrer Programme.

# In place of messages that count on legal officers, while there are too few
unstaffed-grounds = Teilen Sie uns mit, welcher Inhalt entfernt werden soll und warum. Für allgemeine Meldungen ist noch kein Rechtsbeauftragter benannt. Ihre Meldung wird erfasst; kann niemand sie bearbeiten, wird die Administration benachrichtigt.
unstaffed-notice = Für allgemeine Meldungen ist noch kein Rechtsbeauftragter benannt. Kann niemand Ihre bearbeiten, wird die Administration aufgefordert, einen zu benennen.
unstaffed-acknowledged = Der Eingang wurde bestätigt. Der Fall wurde noch nicht beurteilt.
unstaffed-next-blocked = Eine Antwort oder Datei verhindert die Freigabe. Korrigieren Sie sie oder ziehen Sie die Einreichung zurück.
unstaffed-blocked = Diese Arbeit kann erst freigegeben werden, wenn der Auftragnehmer die Antwort korrigiert. Die Annahme gibt sie nicht frei, und das Programm hat keinen Rechtsbeauftragten, der eine Ausnahme erteilen könnte.
unstaffed-blocked-own = Ihre Arbeit kann so nicht freigegeben werden. Korrigieren Sie eine falsche Antwort. Andernfalls ziehen Sie die Einreichung zurück oder wenden sich an die Administration: Das Programm hat keinen Rechtsbeauftragten, der eine Ausnahme erteilen könnte.
unstaffed-warning = Wegen dieser Antworten wird Ihre Arbeit nicht freigegeben, sofern Sie keine irrtümliche Antwort korrigieren. Treffen die Antworten zu, kann das Einreichen Ihre Pflichten verletzen. Ihre Dateien werden erst gespeichert, wenn Sie signieren.
unstaffed-ban = Diese Datei wurde nach einer Meldung gelöscht und kann nicht erneut eingereicht werden. Entfernen Sie sie:
unstaffed-invite = Laden Sie einen Rechtsbeauftragten ein, der entscheidet.
unstaffed-erase = Die Löschung erfordert zwei Rechtsbeauftragte, und dieses Programm hat noch keine zwei. Ihr Antrag wird erfasst und wartet, bis die Administration sie benannt hat.

# References and the timeline
reference-submission = Einreichung
reference-hold = Legal Hold
reference-draft = Entwurf
reference-copy = ID kopieren
timeline-attested = Eingereicht und erklärt
timeline-statements = { $count } signierte Erklärungen
timeline-erased = Gelöschte Erklärung

# Several tabs, and links from elsewhere
programs-switched = Nicht gesendet: Sie haben in einem anderen Tab das Programm oder Konto gewechselt. Wechseln Sie zurück und senden Sie das Formular erneut.
fault-title-outdated = Dieses Formular ist veraltet
fault-means-outdated = Es wurde nichts geändert. Vielleicht haben Sie sich neu angemeldet oder das Programm gewechselt, seit Sie das Formular geöffnet haben. Öffnen und senden Sie es erneut.
sign-in-already = Sie sind bereits angemeldet.
programs-absent = Dieser Link gehört zu einem Programm, das Ihre Anmeldung nicht geöffnet hat. Sind Sie noch Mitglied, lesen Sie unten weiter. Ist Ihr Zugang beendet, wenden Sie sich an den Absender.
