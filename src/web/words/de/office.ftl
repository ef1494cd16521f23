
# Steps of legal officers

nav-search = Suche
nav-holds = Aufbewahrung
office-which = Welche Fälle
office-open = Offene, Dringendes zuerst
office-all = Alle, neueste zuerst
office-none-open = Kein Fall ist offen. Wenn jemand Einwände erhebt, steht es hier.
office-look = Nach dem Inhalt suchen
office-not-found = Noch ist nichts benannt.
office-attached = Eine Datei wurde gesendet
office-attached-hint = Niemand hat diese Datei geprüft. Öffnen Sie sie nur, wo sie nichts anrichten kann.
office-attached-save = Datei speichern
office-officer = Eine zuständige Person
office-longer = Mehr Zeit genommen
longer-title = Mehr Zeit nehmen
longer-hint = Das Gesetz erlaubt das einmal, und nur wenn es nötig ist.
longer-told = Wer den Einwand erhebt, erhält Ihren Grund per E-Mail.
longer-tell = Zu diesem Einwand gibt es keine E-Mail-Adresse. Teilen Sie Ihren Grund selbst mit, bevor die erste Frist endet: Nur dann erlaubt das Gesetz mehr Zeit.
longer-until = Das neue Datum ist
longer-why = Warum brauchen Sie mehr Zeit?
step-refused = So kann das nicht unterschrieben werden
step-unsigned = Sie haben geschrieben:
step-conditions = Das geht nur, wenn:
step-second-officer = eine zweite zuständige Person zugestimmt hat
step-no-hold = nichts davon aufbewahrt werden muss
step-waiting-time = die Wartezeit vorbei ist
step-recipients = alle, die eine Kopie haben, bestätigt haben oder sich jemand um sie kümmert
step-reason = Was ist der Grund?
step-question = Was müssen Sie wissen?
step-answer = Was wurde geantwortet?
step-reasons = Ihre Gründe
step-note = Ein Wort an alle, die es erfahren
step-text-hint = Wer von diesem Schritt erfährt, kann es lesen.
step-concerned = Worum geht es?
step-concerned-hint = In jeder Zeile die Nummer einer Einreichung. Für eine einzelne Datei danach deren Fingerabdruck.
step-evidence = Unterlagen, auf denen es beruht
step-evidence-hint = Der Fingerabdruck (SHA-256) von jeder, in einer eigenen Zeile. Die Unterlagen bleiben bei Ihnen.
approve-title = Stimmen Sie zu, dass das vernichtet wird?
approve-hint = Das hat jemand anderes entschieden. Lesen Sie unten die Gründe und worum es geht. Nichts wird vernichtet, bevor zwei Personen zustimmen.
approve-note = Eine Anmerkung
approve-go = Ich stimme zu
approve-done = Sie haben zugestimmt.

# Objecting to a case

object-title = Sagen Sie, warum dieser Einwand falsch ist
object-lead = Eine zuständige Person liest Ihre Antwort und wägt beide Seiten ab. Wer den Einwand erhob, bekommt vielleicht eine Kopie.
object-go = Sagen, warum das falsch ist

# Objections that came another way

enter-title = Einen Einwand eintragen, der anders kam
enter-lead = Jemand hat geschrieben oder angerufen, statt das Formular zu benutzen. Tragen Sie ein, was gesagt wurde. Auf der Seite des Falls steht dann ein Link, den Sie weitergeben.
enter-refused = So kann das nicht eingetragen werden
enter-as-said = Schreiben Sie auf, was gesagt wurde, wo es geht mit denselben Worten.
enter-means = Wie kam es?
enter-arrived = An welchem Tag kam es?
enter-arrived-hint = Die Fristen des Falls laufen von diesem Tag an.
enter-said = Was wurde gesagt?
enter-said-hint = „Sie“ meint in diesen Fragen die Person, die den Einwand erhebt. Lassen Sie weg, was nicht gesagt wurde: Sie können später danach fragen. Kreuzen Sie eine Zusage nur an, wenn sie gemacht wurde.
enter-recorded = Die Akte sagt, dass Sie das eingetragen haben, und wann.
enter-go = Fall eröffnen
came-by = Es kam
came-on = Am
came-entered = Eingetragen von
came-letter = Mit der Post
came-e-mail = Per E-Mail
came-telephone = Am Telefon
came-in-person = Persönlich
came-other = Auf andere Weise
came-link = Geben Sie diesen Link weiter
came-link-hint = Damit kann die Person, die den Einwand erhebt, den Fall verfolgen, Fragen beantworten und den Einwand zurücknehmen. Nur Sie sehen ihn hier, bis der Fall geschlossen ist.
office-missing = Das Formular fragt auch danach, und noch hat es niemand gesagt:

# Those who have a copy

copies-title = Wer eine Kopie hat
copies-lead = Diese Personen haben eine Ausgabe mitgenommen, bevor der Inhalt gesperrt war. Jede soll ihn entfernen und das bestätigen.
copies-who = Wer
copies-release = Ausgabe
copies-state = Wie weit es ist
copies-late = Nicht rechtzeitig bestätigt
copies-remains = Davon ist nach eigener Angabe noch übrig:
copies-more = { $count ->
    [one] { $count } weitere Zeile ist nicht gezeigt.
   *[other] { $count } weitere Zeilen sind nicht gezeigt.
}
copies-wrote-to = schrieb an
copies-refused = So kann das nicht vermerkt werden
copies-note = Vermerken, was Sie unternommen haben
copies-note-hint = Schreiben Sie an alle, die nicht bestätigen, und vermerken Sie es hier. Sobald alle bestätigt haben oder jemand Zuständiges sich kümmert, können Sie den Fall schließen.
copies-note-who = Wer hat nicht bestätigt?
copies-note-to = An wen haben Sie geschrieben?
copies-note-on = An welchem Tag?
copies-note-what = Was haben Sie geschrieben oder vereinbart?
copies-note-go = Im Fall vermerken
copy-due = Wird gleich benachrichtigt
copy-sent = Benachrichtigt
copy-acknowledged = Hat es gelesen
copy-purge-confirmed = Keine Kopie mehr
copy-failed = War nicht zu erreichen
copy-escalated = Bei einer zuständigen Person

# Notices and contractors that cannot be reached

notices-unhandled = { $count ->
    [one] Niemand aus der Rechtsabteilung kann { $count } Meldung bearbeiten, und ihre Fristen laufen.
   *[other] Niemand aus der Rechtsabteilung kann { $count } Meldungen bearbeiten, und ihre Fristen laufen.
}
notices-invite = Jemanden aus der Rechtsabteilung einladen, mit Name und E-Mail-Adresse
notices-no-officer = Im Programm „operations“ ist niemand aus der Rechtsabteilung. Eine Meldung, die sich keinem einzelnen Programm zuordnen lässt, erreicht niemanden, bis Sie jemanden einladen.
contractor-erased-with-case = Der Antrag stammt von der Person, die eingereicht hat. Mit seiner Ausführung werden auch ihr Name und ihre E-Mail-Adresse gelöscht. Stammt er von jemand anderem, wählen Sie diesen Grund, wenn Sie ihm stattgeben.
contractor-still-needed = Der Antrag stammt von der Person, die eingereicht hat, aber sie hat hier weitere Arbeiten oder gehört einem anderen Programm an. Name und E-Mail-Adresse bleiben, und der Fall schließt sich nicht von selbst. Löschen Sie beides auf der Seite des Mitglieds, oder schließen Sie den Fall mit einer Begründung.
contractor-kept = Name und E-Mail-Adresse der Person, die eingereicht hat, bleiben. Stammt der Antrag von ihr, wählen Sie diesen Grund, wenn Sie ihm stattgeben, oder löschen Sie beides auf der Seite des Mitglieds.
office-without-address = Für die Auftragnehmer dieser Einreichungen ist keine E-Mail-Adresse bekannt, daher wird keine Benachrichtigung gesendet. Informieren Sie sie auf anderem Weg.

# Records of others

record-title = Akte einer Einreichung
record-contractor = Wer einreicht
record-elsewhere = Um eine Einreichung eines anderen Programms zu öffnen, suchen Sie von einem Fall aus danach.
record-files = Dateien ansehen
side-request = Was verlangt war
side-deliverable = Was eingereicht wurde
pack-title = Für jemand anderen
pack-hint = Ein Prüfpaket enthält diese Akte mit allen Beweisen. Jeder kann es prüfen, ohne diesem Dienst zu vertrauen.
pack-go = Prüfpaket herunterladen
pack-natives = Mit den Dateien herunterladen
access-title = Wozu öffnen Sie diese Akte?
access-lead = Was Sie hier öffnen, ist verschlossen. Ihre Antwort bleibt in der Akte, und auch, wann Sie hineingesehen haben.
access-why = Zweck
access-legal = Rechtliche Arbeit
access-case = Ein Einwand
access-audit = Prüfung des Programms
access-review = Prüfung der Einreichung
access-support = Hilfe für die Person, die einreicht
access-note = Mehr dazu
access-go = Akte öffnen
work-received = Nicht vollständig
work-attested = Wartet auf Prüfung
work-reviewed = Geprüft, nicht freigegeben
work-sent-back = Zurückgeschickt
work-cleared = Darf benutzt werden
work-uncleared = Darf nicht benutzt werden
work-withdrawn = Zurückgenommen
work-quarantined = Gesperrt
work-erased = Gelöscht

# Searching

search-title = Suche
search-logged = In allem, was Sie finden, bleibt vermerkt, dass Sie danach gesucht haben.
search-refused = Danach kann nicht gesucht werden
search-found = { $count ->
    [0] Nichts gefunden
    [one] { $count } Einreichung gefunden
   *[other] { $count } Einreichungen gefunden
}
search-found-so-far = { $count ->
    [0] Bisher nichts gefunden
    [one] Bisher { $count } Einreichung gefunden
   *[other] Bisher { $count } Einreichungen gefunden
}
search-not = Was nicht durchsucht wurde
search-rest = Bisher wurde nur ein Teil durchsucht. Drücken Sie „Weitersuchen“ für den Rest.
search-elsewhere = Andere Programme als { $program }.
search-erased = Was gelöscht ist oder gleich gelöscht wird.
search-unread = { $count ->
    [one] Die Dateien von { $count } Einreichung waren nicht zu lesen. Es kann trotzdem darin stehen.
   *[other] Die Dateien von { $count } Einreichungen waren nicht zu lesen. Es kann trotzdem darin stehen.
}
search-unsearched = { $count ->
    [one] { $count } neuer Eintrag ist noch nicht durchsucht. Versuchen Sie es gleich noch einmal.
   *[other] { $count } neue Einträge sind noch nicht durchsucht. Versuchen Sie es gleich noch einmal.
}
search-submission = Einreichung
search-program = Programm
search-program-hint = Lassen Sie das leer, um in allen Programmen zu suchen. Für Wörter in Dateien, oder nur nach Tag oder Stand, nennen Sie eines.
search-take = Wählen Sie, worum es in dem Einwand geht, und dann den nächsten Schritt:
search-more = Weitersuchen
search-again = Neu suchen
search-words = Wörter
search-words-hint = Sie stehen in dem, was zu einer Einreichung gesagt wurde, oder in Namen ihrer Dateien. Auch die Nummer einer Einreichung geht.
search-file = Fingerabdruck einer Datei
search-file-hint = Ihr SHA-256: 64 Ziffern und Buchstaben. Er findet genaue Kopien.
search-excerpt = Wörter in einer Datei
search-excerpt-hint = Einige Wörter, die aufeinander folgen. Das dauert länger.
search-who = Wer es eingereicht oder mit einer Freigabe mitgenommen hat
search-who-hint = Name, E-Mail-Adresse oder die Nummer des Schlüssels. Lassen Sie Wörter und Fingerabdruck oben dann leer.
search-any = Egal
search-from = Eingereicht am oder nach dem
search-until = Eingereicht am oder vor dem
search-go = Suchen

# Holds

holds-title = Aufbewahrung
holds-lead = Was aufbewahrt werden muss, wird nicht vernichtet, was auch immer sonst entschieden wird.
holds-empty = Nichts muss aufbewahrt werden.
holds-none-for-you = Sie sind in keiner Aufbewahrung genannt.
hold-place = Aufbewahrung anordnen
hold-title = Aufbewahrung
hold-in-place = Gilt
hold-released = Beendet
hold-means = Niemand darf vernichten, was davon betroffen ist, bis eine zuständige Person sie beendet. Bis dahin können es nur die Zuständigen lesen, und niemand darf es nutzen.
hold-matter = Angelegenheit
hold-matter-hint = Der Streit oder die Bitte, in einer Zeile.
hold-authority = Grundlage
hold-authority-hint = Wer es verlangt und wo das steht.
hold-covers = Was ist betroffen?
hold-covers-submissions = Einzelne Einreichungen
hold-covers-contractor = Alle Arbeit einer Person, jetzt und später
hold-covers-release = Alles in einer Ausgabe
hold-covers-found = Alles, was eine Suche jetzt findet
hold-words = Gesuchte Wörter
hold-words-hint = Alle müssen in den Erklärungen oder in Dateinamen vorkommen. Was später kommt, ist nicht betroffen. Dass Sie gesucht haben, wird festgehalten.
hold-covers-kept = Alles, was eine Person jetzt hat
hold-keeper = Wer es hat
hold-keeper-hint = Was diese Person eingereicht oder mit Ausgaben mitgenommen hat. Was später kommt, ist nicht betroffen. Kreuzen Sie den Namen auch unten an, damit sie es erfährt.
hold-covers-program = Das ganze Programm, jetzt und später
hold-covers-erased = Der Wortlaut dieser Aufbewahrung wurde gelöscht.
hold-numbers = Ihre Nummern
hold-whose = Wessen Arbeit
hold-key-ended = Schlüssel beendet
hold-more-members = Name, E-Mail-Adresse oder Nummer des Schlüssels.
hold-more-custodians = Namen, E-Mail-Adressen oder Nummern von Schlüsseln, je eine Zeile
hold-version = Name der Ausgabe
hold-placed = Angeordnet
hold-custodians = Wer seine Kopien behalten muss
hold-custodians-hint = Jede dieser Personen bekommt einen Brief und soll bestätigen.
hold-acknowledge = Bitte bestätigen Sie, dass Sie behalten, was Sie haben
hold-acknowledge-hint = Löschen und ändern Sie nichts, was betroffen ist. Das Bestätigen dauert eine Minute.
hold-note = Was haben Sie, und wer könnte noch etwas haben?
hold-release = Diese Aufbewahrung beenden
hold-reason = Warum muss nichts mehr aufbewahrt werden?
reached-no-address = Nicht benachrichtigt: Keine Adresse ist bekannt.
reached-no-letter = Nicht benachrichtigt: Dafür gibt es keinen Brief.
reached-waiting = Noch nicht benachrichtigt: Ein Brief wartet.
reached-not-delivered = Nicht benachrichtigt: Kein Brief war zustellbar.
reached-told = Benachrichtigt und noch nicht bestätigt.
reached-unanswered = Mehrmals benachrichtigt, nie bestätigt.
reached-acknowledged = Bestätigt

# A certificate for a court

certificate-title = Bescheinigung für ein Gericht
certificate-lead = Das meiste in dieser Bescheinigung kommt aus der Akte. Ergänzen Sie, was nur Sie sagen können, und lassen Sie weg, was Sie nicht wissen. Dann drucken, lesen und unterschreiben Sie sie von Hand.
certificate-counsel = Sie folgt Regeln der Vereinigten Staaten (Federal Rules of Evidence 902). Ob sie für Ihren Fall passt, muss ein Anwalt sagen.
certificate-take = Nehmen Sie beides mit
certificate-take-hint = Bescheinigung und Prüfpaket gelten für denselben Stand des Registers, mit { $size } Einträgen. Bewahren Sie beide zusammen auf.
certificate-go = Bescheinigung erstellen (PDF)
