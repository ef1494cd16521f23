# Steps of legal officers

nav-search = Suche
nav-holds = Legal Holds
office-which = Fälle filtern
office-open = Offene, nach Frist
office-all = Alle, neueste zuerst
office-none-open = Es gibt keine offenen Fälle. Neue Meldungen und Löschanträge erscheinen hier.
office-next-step = Nächster Schritt
office-look = Nach dem Inhalt suchen
office-look-hint = Finden Sie die Einreichungen, um die es geht. Fügen Sie sie dann dem Fall hinzu, nehmen Sie sie in Quarantäne oder stellen Sie sie unter Legal Hold.
office-not-found = Bisher sind keine Inhalte benannt.
office-no-holds = Zu diesem Fall besteht kein aktiver Legal Hold.
office-hold-affected = Betroffene Inhalte unter Legal Hold stellen
office-longer = Frist verlängert
clock-started = Läuft seit
longer-title = Frist verlängern
longer-hint = Das Gesetz erlaubt eine Verlängerung, und nur wenn sie erforderlich ist.
longer-told = Der Antragsteller erhält Ihre Begründung per E-Mail.
longer-tell = Der Antragsteller hat keine E-Mail-Adresse angegeben. Teilen Sie ihm die Begründung vor Ablauf der ursprünglichen Frist selbst mit, sonst ist die Verlängerung unwirksam.
longer-until = Die neue Frist endet am
longer-why = Grund der Verlängerung
step-refused = Das kann noch nicht signiert werden
step-unsigned = Ihr nicht signierter Text:
step-conditions = Dieser Schritt setzt voraus, dass:
step-second-officer = ein zweiter Rechtsbeauftragter ihn genehmigt hat
step-no-hold = keiner der Inhalte unter Legal Hold steht
step-waiting-time = die Wartefrist abgelaufen ist
step-includes = Eine Bestätigung signiert auch diese vorangehenden Schritte:
step-earliest = Die Wartefrist endet am
step-recipients = jeder Empfänger die Löschung bestätigt hat oder eskaliert wurde
step-reason = Grund
step-question = Frage an den Antragsteller
step-answer = Erhaltene Antwort
step-counter-notice = Wortlaut der Gegendarstellung
step-arrived-hint = Die Fristen dieser Gegendarstellung laufen ab diesem Datum.
step-reasons = Begründung
step-note = Hinweis an die Beteiligten
step-text-hint = Alle, die über diesen Schritt benachrichtigt werden, können den Text lesen.
office-other-versions = Dies sind andere Versionen der betroffenen Dateien; dieser Fall löscht sie nicht. Um sie zu löschen, nennen Sie sie in diesem oder einem neuen Fall als betroffene Inhalte.
step-concerned = Betroffene Inhalte
step-concerned-hint = Geben Sie pro Zeile eine Einreichungs-ID ein. Für eine einzelne Datei ergänzen Sie dahinter ihren SHA-256-Hash. Quelle, extrahierter Text und andere Versionen der Datei werden der Liste hinzugefügt. Um eine davon auszunehmen, geben Sie ihre Zeile mit einem vorangestellten Minuszeichen ein.
step-evidence = Belege
step-evidence-hint = Geben Sie pro Zeile den SHA-256-Hash eines Belegs ein. Die Belege werden nicht hochgeladen.
approve-title = Die Löschung erfordert Ihre Genehmigung
approve-hint = Ein anderer Rechtsbeauftragter hat dem Antrag stattgegeben. Prüfen Sie unten die Begründung und die betroffenen Inhalte. Ohne die Genehmigung von zwei Rechtsbeauftragten wird nichts gelöscht.
approve-note = Anmerkung
approve-go = Löschung genehmigen
approve-done = Sie haben die Löschung genehmigt.

# Objecting to a case

object-title = Gegendarstellung einreichen
object-lead = Ein Rechtsbeauftragter prüft Ihre Gegendarstellung und wägt beide Seiten ab. Der Antragsteller kann eine Kopie erhalten.
object-go = Gegendarstellung einreichen

# Objections that came another way

enter-title = Anderweitig eingegangene Meldung erfassen
enter-lead = Erfassen Sie hier eine Meldung, die per Post, E-Mail, Telefon oder persönlich eingegangen ist. Die Fallseite zeigt dann einen Link für den Antragsteller.
enter-refused = Die Meldung konnte nicht erfasst werden
enter-as-said = Erfassen Sie die Meldung möglichst im Wortlaut des Antragstellers.
enter-means = Eingangsweg der Meldung
enter-arrived = Eingangsdatum
enter-arrived-hint = Die Fristen des Falls laufen von diesem Tag an.
enter-said = Inhalt der Meldung
enter-said-hint = „Sie“ meint in diesen Fragen den Antragsteller. Lassen Sie fehlende Angaben leer; Sie können sie später anfordern. Kreuzen Sie eine Erklärung nur an, wenn sie abgegeben wurde.
enter-recorded = In der Akte wird vermerkt, dass und wann Sie die Meldung erfasst haben.
enter-go = Fall eröffnen
came-by = Eingang
came-on = Datum
came-entered = Erfasst von
came-letter = Mit der Post
came-e-mail = Per E-Mail
came-telephone = Am Telefon
came-in-person = Persönlich
came-other = Auf andere Weise
came-link = Geben Sie diesen Link an den Antragsteller weiter
came-link-hint = Damit kann der Antragsteller den Fall verfolgen, Fragen beantworten oder die Meldung zurückziehen. Nur Sie sehen ihn, bis der Fall abgeschlossen ist.
office-missing = Diese Pflichtangaben des Antragstellers fehlen noch:

# Those who have a copy

copies-title = Empfänger
copies-lead = Diese Empfänger haben vor der Quarantäne ein Release heruntergeladen. Jeder wird aufgefordert, den Inhalt zu löschen und das zu bestätigen.
copies-who = Empfänger
copies-release = Release
copies-state = Status
copies-late = Bestätigung überfällig
copies-remains = Davon ist nach eigener Angabe noch übrig:
copies-more = { $count ->
    [one] { $count } weitere Zeile ist nicht gezeigt.
   *[other] { $count } weitere Zeilen sind nicht gezeigt.
}
copies-wrote-to = schrieb an
copies-refused = Die Eskalation konnte nicht erfasst werden
copies-note = Empfänger eskalieren
copies-note-hint = Kontaktieren Sie Empfänger, die nicht bestätigt haben, und vermerken Sie es hier. Sie können den Fall abschließen, sobald jeder die Löschung bestätigt hat oder eskaliert wurde.
copies-note-who = Empfänger
copies-note-to = Kontaktierte Person
copies-note-on = Datum des Kontakts
copies-note-what = Was haben Sie geschrieben oder vereinbart?
copies-note-go = Eskalation erfassen
copy-due = Benachrichtigung ausstehend
copy-sent = Benachrichtigt
copy-acknowledged = Zur Kenntnis genommen
copy-purge-confirmed = Löschung bestätigt
copy-failed = Benachrichtigung fehlgeschlagen
copy-escalated = Eskaliert

# Notices and contractors that cannot be reached

notices-unhandled = { $count ->
    [one] Kein Rechtsbeauftragter kann { $count } Meldung bearbeiten, und ihre Fristen laufen.
   *[other] Kein Rechtsbeauftragter kann { $count } Meldungen bearbeiten, und ihre Fristen laufen.
}
notices-invite = Rechtsbeauftragten einladen, mit Name und E-Mail-Adresse
notices-no-officer = Das Programm „operations“ hat keinen Rechtsbeauftragten. Eine Meldung, die sich keinem einzelnen Programm zuordnen lässt, erreicht niemanden, bis Sie einen einladen.
contractor-erased-with-case = Dem Antrag wurde als eigenem Antrag des Auftragnehmers stattgegeben. Mit der Löschung werden auch sein Name und seine E-Mail-Adresse gelöscht.
contractor-still-needed = Der Antrag stammt vom Auftragnehmer selbst, aber er hat weitere Einreichungen, einen anderen offenen Fall oder ein anderes Programm. Name und E-Mail-Adresse bleiben gespeichert, und der Fall wird nicht automatisch geschlossen. Schließen Sie ihn mit einer Begründung; danach können Sie beides auf der Seite des Mitglieds löschen.
contractor-kept = Name und E-Mail-Adresse des Auftragnehmers bleiben gespeichert. Stammt der Antrag von ihm, wählen Sie diesen Grund, wenn Sie dem Antrag stattgeben.
office-without-address = Für die Auftragnehmer dieser Einreichungen ist keine E-Mail-Adresse bekannt, daher wird keine Benachrichtigung gesendet. Informieren Sie sie auf anderem Weg.

# Records of others

record-title = Akte einer Einreichung
record-contractor = Auftragnehmer
record-elsewhere = Um eine Einreichung eines anderen Programms zu öffnen, suchen Sie von einem Fall aus danach.
event-hold-matched = Unter Legal Hold gestellt
record-files = Dateien ansehen
side-request = Auftrag
side-deliverable = Arbeitsergebnis
pack-title = Export
pack-hint = Ein Prüfpaket enthält diese Akte mit allen Nachweisen. Jeder kann es prüfen, ohne diesem Dienst zu vertrauen.
pack-case = Ein Prüfpaket mit allen Einreichungen dieses Falls.
pack-hold = Ein Prüfpaket mit allen Einreichungen unter diesem Legal Hold.
pack-person = Ein Prüfpaket mit den Angaben zu dieser Person und allen ihren Einreichungen.
pack-release = Ein Prüfpaket mit allen Einreichungen dieses Release.
pack-logged = Der Export wird protokolliert; ein großes Paket kann einige Minuten dauern.
pack-for-person = Diese Person, als Antwort auf ein Auskunftsersuchen (Art. 15 DSGVO)
pack-for-missing = Wählen Sie, für wen das Prüfpaket bestimmt ist.
progress-exported = Exportierte Einreichungen:
progress-omitted = Das Prüfpaket ist unvollständig. Teilen Sie dem Betreiber mit, dass diese Einreichungen nicht lesbar sind:
progress-aborted = Der Export wurde abgebrochen. Verwerfen Sie die Datei und versuchen Sie es erneut.
progress-erasure = Fortschritt der Löschung
progress-ordered = Angeordnet:
progress-searched = Nach Kopien gesucht:
progress-erased = Gelöscht:
progress-held = Warten auf die Aufhebung eines Legal Hold:
progress-failed = Nicht gelöscht. Teilen Sie dem Betreiber mit, dass sich diese Einreichungen nicht lesen oder löschen lassen:
progress-ended = Ergebnis anzeigen
pack-with-natives = Originaldateien beifügen
pack-fuller = Auch frühere Fassungen der Arbeit und Text für Review-Plattformen beifügen. Der Empfänger braucht dann Werkzeuge der Formatversion { $version }.
pack-go = Prüfpaket exportieren
pack-natives = Mit Originaldateien exportieren
access-title = Zweck des Zugriffs angeben
access-lead = Diese Akte ist vertraulich. Zweck und Zeitpunkt Ihres Zugriffs werden in der Beweiskette protokolliert.
access-why = Zweck
access-legal = Rechtssache
access-case = Fall zu einer Meldung
access-audit = Audit
access-review = Prüfung der Einreichung
access-support = Unterstützung des Auftragnehmers
access-note = Details
access-go = Akte öffnen
work-received = Eingegangen
work-attested = Erklärt
work-reviewed = Geprüft
work-sent-back = Zurückgeschickt
work-cleared = Freigegeben
work-uncleared = Nicht freigegeben
work-withdrawn = Widerrufen
work-quarantined = In Quarantäne
work-erased = Gelöscht

# Searching

search-title = Suche
search-logged = Ihre Suche wird in der Beweiskette jeder gefundenen Einreichung protokolliert.
search-refused = Die Suche konnte nicht ausgeführt werden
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
search-not = Nicht durchsucht
search-rest = Bisher wurde nur ein Teil durchsucht. Drücken Sie „Weitersuchen“ für den Rest.
search-elsewhere = Andere Programme als { $program }.
search-erased = Was gelöscht ist oder gleich gelöscht wird.
search-unread = { $count ->
    [one] { $count } Einreichung enthält Dateien, die nicht vollständig lesbar waren. Es kann trotzdem darin stehen.
   *[other] { $count } Einreichungen enthalten Dateien, die nicht vollständig lesbar waren. Es kann trotzdem darin stehen.
}
search-unsearched = { $count ->
    [one] { $count } neuer Eintrag ist noch nicht durchsucht. Versuchen Sie es gleich noch einmal.
   *[other] { $count } neue Einträge sind noch nicht durchsucht. Versuchen Sie es gleich noch einmal.
}
search-submission = Einreichung
search-program = Programm
search-program-hint = Lassen Sie das Feld leer, um alle Programme zu durchsuchen. Für die Suche in Dateiinhalten oder nur nach Datum oder Status ist ein Programm erforderlich.
search-take-all = Alle diese auswählen
search-take = Mit den ausgewählten Einreichungen:
search-take-steps = Mit den ausgewählten Einreichungen (jeder Schritt im Fall fügt sie ihm auch hinzu):
search-take-none = In diesem Stadium können dem Fall keine Inhalte hinzugefügt werden. Sie können die ausgewählten Einreichungen unter Legal Hold stellen oder exportieren:
search-add = Zum Fall hinzufügen
search-add-review = Hinzufügen und Prüfung beginnen
search-hold-all = Alle jetzigen und künftigen Treffer sichern
search-export = Auswahl exportieren
search-selected = Ausgewählte Einreichungen
search-none-selected = Wählen Sie zuerst mindestens eine Einreichung aus.
search-in-case = In diesem Fall
search-filters = Weitere Kriterien
search-more = Weitersuchen
search-again = Neu suchen
search-words = Suchbegriffe
search-words-hint = Durchsucht Antworten in Erklärungen, Namen von Auftragnehmern, Dateinamen und Dateiinhalte nach ganzen Wörtern, auch in Portal-Entwürfen und Anlagen von Meldungen. Alle müssen vorkommen. Setzen Sie eine Wortfolge in Anführungszeichen und trennen Sie Alternativen mit OR. Ein Unternehmen wird mit und ohne Rechtsform gefunden. Sie können auch eine Einreichungs-ID eingeben.
search-like = Mit einem Beispiel suchen
search-like-file = Die Originaldatei
search-like-hint = Findet Kopien auch dann, wenn sie anonymisiert, bearbeitet oder in ein anderes Format umgewandelt wurden. Die Datei wird nicht gespeichert.
search-like-go = Kopien finden
search-like-large = Wählen Sie eine Datei mit höchstens 32 MB, oder verwenden Sie „attestry search --like“.
search-like-short = Bearbeitete Kopien. Die Datei enthält zu wenig lesbaren Text, daher wurde nur nach exakten Kopien gesucht.
search-unread-list = Die neuesten anzeigen
search-unread-files = { $count ->
    [one] { $count } Datei
   *[other] { $count } Dateien
}
reader-failures = Diese Dateien konnte der Dienst nicht lesen:
reader-in-submission = Einreichung öffnen
reader-in-case = Fall öffnen
reader-in-draft = Im Entwurf
reader-title = Dateien, die nicht gelesen werden konnten
reader-scan-failed = Der letzte Scan konnte nicht alle Dateien lesen.
reader-hint = Eine Suche kann den Text dieser Dateien übersehen. Mit einer nicht gescannten Datei ist das Restrisiko ihrer Version hoch; das verhindert die Freigabe, sofern das Programm dieses Risiko nicht zulässt. Die einreichende Person kann die Dateien durch kleinere oder einfachere ersetzen. Ein neuer Versuch kann einige Minuten dauern; Dateien, bei denen er scheitert, erscheinen wieder in dieser Liste.
reader-again = Erneut versuchen
reader-crashed = Das Lesen ist fehlgeschlagen.
reader-out-of-memory = Sie braucht zu viel Arbeitsspeicher.
reader-out-of-time = Das Lesen dauert zu lange.
reader-answer-too-large = Sie hat zu viel Inhalt.
reader-invalid-answer = Das Lesen ergab ein ungültiges Ergebnis.
search-file = Datei-Hash
search-file-hint = Ein SHA-256-Hash (64 Hexadezimalzeichen). Findet exakte Kopien.
search-excerpt = Text in einer Datei
search-excerpt-hint = Durchsucht Dateiinhalte nach einer Wortfolge. Das dauert länger.
search-who = Auftragnehmer oder Empfänger
search-who-hint = Geben Sie Name, E-Mail-Adresse oder Schlüssel-ID ein und lassen Sie Suchbegriffe und Datei-Hash leer.
search-any = Jeder Status
search-from = Eingereicht am oder nach dem
search-until = Eingereicht am oder vor dem
search-go = Suchen

# Holds

holds-title = Legal Holds
holds-lead = Inhalte unter Legal Hold können nicht gelöscht werden, unabhängig von jeder anderen Entscheidung.
holds-empty = Es gibt keine Legal Holds.
holds-none-for-you = Sie sind in keinem Legal Hold als Verwahrer benannt.
hold-place = Legal Hold anordnen
hold-title = Legal Hold
hold-in-place = Aktiv
hold-released = Aufgehoben
hold-means = Die erfassten Inhalte müssen erhalten bleiben, bis ein Rechtsbeauftragter den Legal Hold aufhebt. Bis dahin können nur Rechtsbeauftragte sie lesen, und sie dürfen nicht genutzt werden.
step-person-go = Seine Einreichungen hinzufügen
step-person = Alles von einem Auftragnehmer hinzufügen
search-anonymized = Anonymisierte Arbeit enthält den Namen des Kunden nicht mehr in ihren Dateien. Die Stichwörter wurden auch in den Angaben der Auftragnehmer zu Arbeitgeber, Kunde und Endkunde gesucht. Wenn Sie ein Dokument des Kunden haben, suchen Sie anhand dieses Beispiels.
search-items-unread = Entwürfe und Anlagen, die nicht oder noch nicht vollständig gelesen werden konnten: { $count }.
search-items-total = Passende Entwürfe und Anlagen insgesamt: { $count }. Die neuesten werden angezeigt.
search-drafts-hint = Entwürfe enthalten nicht anonymisierte Originaldateien. Um sie zu lesen, exportieren Sie das Prüfpaket eines Legal Holds oder der Person.
search-attachments = Anlagen von Meldungen
hold-empty-kept = Dieser Verwahrer hat keine Einreichung und kein Release heruntergeladen. Dieser Legal Hold erfasst nur seine jetzigen Entwürfe, falls es welche gibt.
hold-empty = Derzeit fällt keine Einreichung unter diesen Legal Hold. Er erfasst passende Entwürfe und alles, was später passt.
hold-drafts = Portal-Entwürfe
hold-covers-programs = Alle Programme, jetzt und später
hold-preserve-hint = Nichts im Geltungsbereich kann gelöscht werden, aber die Arbeit bleibt nutzbar.
hold-preserve = Nur aufbewahren
hold-preserves = Legal Hold nur zur Aufbewahrung
hold-means-preserved = Die erfassten Inhalte müssen erhalten bleiben, bis ein Rechtsbeauftragter den Legal Hold aufhebt. Sie können weiter gelesen, freigegeben und veröffentlicht werden.
hold-matter = Angelegenheit
hold-matter-hint = Der Rechtsstreit oder das Ersuchen, in einer Zeile.
hold-authority = Grundlage
hold-authority-hint = Die Stelle, die die Aufbewahrung verlangt, und das zugrunde liegende Dokument.
hold-covers = Umfang
hold-covers-submissions = Einzelne Einreichungen
hold-covers-contractor = Alle jetzigen und künftigen Einreichungen eines Auftragnehmers
hold-covers-release = Alle Einreichungen eines Release
hold-covers-found = Alle jetzigen und künftigen Treffer einer Suche
hold-words = Suchbegriffe
hold-words-hint = Alle müssen in den Erklärungen, im Namen des Auftragnehmers, in Dateinamen oder Dateiinhalten vorkommen. Trennen Sie Alternativen mit OR: Acme OR "Project Blue". Die Suche wird protokolliert.
hold-covers-kept = Alles, was ein Verwahrer derzeit besitzt
hold-keeper = Verwahrer
hold-keeper-hint = Erfasst seine Einreichungen, seine Entwürfe und die heruntergeladenen Releases, aber nichts Späteres. Wählen Sie ihn auch unten als Verwahrer, damit er benachrichtigt wird.
hold-covers-program = Das ganze Programm, jetzt und später
hold-covers-erased = Die Angaben zu diesem Legal Hold wurden gelöscht.
hold-numbers = Einreichungs-IDs
hold-whose = Auftragnehmer
hold-key-ended = Schlüssel widerrufen oder gewechselt
hold-more-members = Geben Sie Name, E-Mail-Adresse, externe ID oder Schlüssel-ID ein.
hold-more-custodians = Namen, E-Mail-Adressen oder Schlüssel-IDs, je eine Zeile
hold-version = Name des Release
hold-later = Später hinzugekommen
hold-unindexed = { $count ->
    [one] Eine Einreichung wird noch gelesen. Passt sie zu den Suchbegriffen, wird sie ebenfalls erfasst; bis das feststeht, kann sie nicht gelöscht werden.
   *[other] { $count } Einreichungen werden noch gelesen. Was zu den Suchbegriffen passt, wird ebenfalls erfasst; bis das feststeht, kann keine davon gelöscht werden.
}
hold-unreadable = { $count ->
    [one] { $count } Einreichung hat Dateien, die nicht vollständig gelesen werden konnten. Treffer darin erfasst dieser Legal Hold nicht; erwägen Sie, auch diese Einreichung zu sichern.
   *[other] { $count } Einreichungen haben Dateien, die nicht vollständig gelesen werden konnten. Treffer darin erfasst dieser Legal Hold nicht; erwägen Sie, auch diese Einreichungen zu sichern.
}
hold-uncovered = Die neuesten, die dieser Legal Hold nicht erfasst:
hold-uncovered-go = Diese unter Legal Hold stellen
hold-placed = Angeordnet
hold-custodians = Verwahrer
hold-custodians-hint = Jeder Verwahrer wird per E-Mail benachrichtigt und um Bestätigung gebeten.
hold-acknowledge = Bestätigen Sie diesen Legal Hold
hold-acknowledge-hint = Löschen und ändern Sie nichts, was betroffen ist. Das Bestätigen dauert eine Minute.
hold-note = Welche relevanten Unterlagen haben Sie, und wer könnte weitere haben?
hold-release = Diesen Legal Hold aufheben
hold-reason = Grund für die Aufhebung des Legal Hold
reached-no-address = Nicht benachrichtigt: Keine E-Mail-Adresse ist bekannt.
reached-no-letter = Nicht benachrichtigt: Es ist keine E-Mail-Vorlage eingerichtet.
reached-waiting = Benachrichtigung ausstehend.
reached-not-delivered = Nicht benachrichtigt: Die E-Mail war nicht zustellbar.
reached-told = Benachrichtigt und noch nicht bestätigt.
reached-unanswered = Keine Antwort trotz Erinnerungen.
reached-acknowledged = Bestätigt

# A certificate for a court

certificate-title = Bescheinigung über die Aufzeichnungen
certificate-lead = Das meiste in dieser Bescheinigung kommt aus der Akte. Ergänzen Sie, was nur Sie sagen können, und lassen Sie weg, was Sie nicht wissen. Dann drucken, lesen und signieren Sie sie von Hand.
certificate-counsel = Sie folgt Regeln der Vereinigten Staaten (Federal Rules of Evidence 902). Ob sie für Ihren Fall passt, muss ein Anwalt sagen.
certificate-take = Beide Dokumente herunterladen
certificate-take-hint = Bescheinigung und Prüfpaket beziehen sich auf denselben Checkpoint mit { $size } Einträgen. Bewahren Sie beide zusammen auf.
certificate-go = Bescheinigung erstellen (PDF)

# Case steps: the button, and what the step does

step-to-received = Fall eröffnen
step-does-received = Eröffnet den Fall und setzt die Fristen in Gang.
step-to-acknowledged = Eingang bestätigen
step-does-acknowledged = Vermerkt den Eingang der Meldung oder der angeforderten Angaben.
step-to-needs-info = Angaben anfordern
step-does-needs-info = Bittet den Antragsteller um fehlende Angaben.
step-to-triaged = Vorprüfung beginnen
step-does-triaged = Benennt die betroffenen Inhalte und den Rechtsgrund.
step-to-quarantined = Inhalt in Quarantäne nehmen
step-does-quarantined = Sperrt den Zugriff auf den Inhalt für die Dauer der Untersuchung.
step-to-reviewing = Prüfung beginnen
step-does-reviewing = Beginnt die Prüfung der Argumente beider Seiten.
step-to-upheld = Stattgeben
step-does-upheld = Entscheidet zugunsten des Antragstellers. Dieser Schritt löscht noch nichts.
step-to-partly-upheld = Teilweise stattgeben
step-does-partly-upheld = Entscheidet für einen Teil des Inhalts zugunsten des Antragstellers.
step-to-rejected = Ablehnen
step-does-rejected = Lehnt den Antrag ab. Der Antragsteller erhält Ihre Begründung.
step-to-remediating = Inhalt löschen
step-does-remediating = Löscht die betroffenen Inhalte endgültig. Das lässt sich nicht rückgängig machen.
step-to-propagating = Sperren und Empfänger benachrichtigen
step-does-propagating = Belässt den Inhalt in Quarantäne, statt ihn zu löschen, und benachrichtigt die Empfänger.
step-to-countered = Gegendarstellung erfassen
step-does-countered = Erfasst eine Gegendarstellung, die der Auftragnehmer anderweitig gesendet hat.
step-to-restored = Inhalt wiederherstellen
step-does-restored = Hebt die Quarantäne dieses Falls auf.
step-to-reopened = Fall wiedereröffnen
step-does-reopened = Eröffnet den Fall zur erneuten Prüfung und setzt die Fristen neu in Gang.
step-to-closed = Fall abschließen
step-does-closed = Vermerkt, dass alle erforderlichen Maßnahmen abgeschlossen sind.

# Conditions of a step that are not met

unmet = Dieser Schritt ist noch nicht möglich.
blocked-until-released = Nicht möglich, bis dieser Legal Hold aufgehoben ist:
blocked-action-filed = Der Anspruchsteller hat eine Klage gemeldet. Lassen Sie die Inhalte in Quarantäne oder prüfen Sie den Fall erneut.
blocked-not-all-countered = Nicht alle Auftragnehmer haben eine Gegendarstellung eingereicht. Warten Sie auf die übrigen oder prüfen Sie den Fall erneut und geben Sie ihm für deren Inhalte statt.
unmet-reason-code = Wählen Sie einen Grund.
unmet-ground = Der Fall hat keinen Rechtsgrund.
unmet-notice = Die Meldung ist unvollständig. Fordern Sie die fehlenden Angaben beim Antragsteller an.
unmet-acknowledgement = Ergänzen Sie den Hash der Eingangsbestätigung als Beleg.
unmet-question = Geben Sie eine Frage an den Antragsteller ein.
unmet-answer = Geben Sie die Antwort des Antragstellers ein.
unmet-concerned = Benennen Sie die betroffenen Inhalte.
unmet-locked = Die betroffenen Inhalte müssen zuerst in Quarantäne.
unmet-evidence = Ergänzen Sie den Hash mindestens eines Belegs.
unmet-statement-of-reasons = Geben Sie eine Begründung ein.
unmet-second-officer = Ein zweiter Rechtsbeauftragter muss die Löschung genehmigen.
unmet-no-hold = Der Inhalt steht unter Legal Hold. Dieser muss zuerst aufgehoben werden.
unmet-waiting-time-over = Die Wartefrist ist noch nicht abgelaufen.
unmet-erased = Die Löschung ist noch nicht abgeschlossen.
unmet-content-kept = Der Inhalt wurde bereits gelöscht.
unmet-recipients-settled = Einige Empfänger haben die Löschung nicht bestätigt. Warten Sie darauf oder eskalieren Sie sie auf der Fallseite. Fassen Sie bei pausierten Aufforderungen nicht nach.
unmet-counter-notice = Geben Sie die Gegendarstellung ein und ergänzen Sie ihren Hash als Beleg.
office-named = Die Meldung nennt die folgenden Einreichungen. Betroffen sind sie erst, wenn Sie einen Schritt signieren, der sie aufführt.
hold-you = Sie
hold-released-because = Grund der Aufhebung
office-held-elsewhere = Ein außerhalb dieses Programms angeordneter Legal Hold erfasst Inhalte dieses Falls. Das Prüfpaket nennt die Angelegenheit und die zuständige Person.
hold-covers-contractor-everywhere = Alle jetzigen und künftigen Einreichungen eines Auftragnehmers in allen Programmen
hold-custodian-revoked = Dieser Schlüssel ist widerrufen und kann keine Bestätigung signieren. Nehmen Sie direkt Kontakt auf und bewahren Sie einen Nachweis auf.
