# Was die Seiten sagen, auf Deutsch. Dieselben Meldungen wie in en.ftl.

# Um jede Seite

skip = Zum Inhalt
nav = Hauptnavigation
nav-verify = Nachweis prüfen
nav-log = Log
nav-register = Melderegister
nav-submissions = Meine Einreichungen
sign-in = Anmelden
sign-out = Abmelden
footer-log = Log
footer-api = API-Referenz
footer-object = Inhalt melden
back = Zurück
continue = Weiter
change = Ändern
optional = (optional)
pages = Seitennavigation
newest = Neueste
older = Ältere
copied = Kopiert
copy-link = Link kopieren

# Zeiten und Anzahlen

moment = { $day }. { $month } { $year }, { $time } UTC
month-1 = Januar
month-2 = Februar
month-3 = März
month-4 = April
month-5 = Mai
month-6 = Juni
month-7 = Juli
month-8 = August
month-9 = September
month-10 = Oktober
month-11 = November
month-12 = Dezember
minutes = { $count ->
    [one] { $count } Minute
   *[other] { $count } Minuten
}
hours = { $count ->
    [one] { $count } Stunde
   *[other] { $count } Stunden
}
days = { $count ->
    [one] { $count } Tag
   *[other] { $count } Tage
}
files = { $count ->
    [one] { $count } Datei
   *[other] { $count } Dateien
}

# Startseite

start-title = Nachprüfbare Herkunft von Arbeitsproben für KI
start-lead = Auftragnehmer reichen echte Arbeitsproben für Training und Evaluierung von KI-Modellen ein. Ihre Erklärungen werden signiert und in einem öffentlichen, manipulationssicheren Log festgehalten.
start-tasks = Was möchten Sie tun?
start-object = Inhalt melden oder Löschung beantragen
start-object-hint = Melden Sie Inhalte, die Ihre Rechte verletzen, vertraulich sind oder Ihre personenbezogenen Daten enthalten. Sie brauchen kein Konto.
start-verify = Nachweis prüfen
start-verify-hint = Prüfen Sie ein Prüfpaket oder eine signierte Erklärung im Browser. Die Datei wird nicht hochgeladen.
start-submissions = Ihre Einreichungen ansehen
start-submissions-hint = Status, offene Punkte und Quittungen.
start-log = Log durchsehen
start-log-hint = Alle Einträge der Reihe nach, jeweils mit Inklusionsnachweis.
start-log-size = { $count ->
    [one] Das Log hat { $count } Eintrag.
   *[other] Das Log hat { $count } Einträge.
}
start-proves = Was das Log beweist
start-proves-who = Mit wessen Schlüssel eine Erklärung signiert ist.
start-proves-what = Den genauen Inhalt der Erklärung.
start-proves-order = Ihre dauerhafte Position unter allen Erklärungen.
start-not = Was es nicht beweist
start-not-true = Dass eine Erklärung wahr ist.
start-not-all = Dass anderswo keine weitere Erklärung abgegeben wurde.
start-how = So funktioniert es
start-how-1 = Der Auftragnehmer schwärzt vertrauliche Informationen, beantwortet Fragen zur Arbeit und signiert die Erklärungen.
start-how-2 = Ein unabhängiger Prüfer prüft die Einreichung. Eine schriftliche Richtlinie bestimmt, für welche Zwecke sie freigegeben wird.
start-how-3 = Jeder Schritt wird protokolliert. Namen und Dateien stehen nicht im Log: Sie werden verschlüsselt gespeichert und können gelöscht werden.
start-how-4 = Jeder kann Inhalte melden. Eine Löschung müssen zwei Rechtsbeauftragte genehmigen.

# Ablehnungen

fault-title-missing = Seite nicht gefunden
fault-means-missing = Prüfen Sie die Adresse. Der Inhalt kann auch entfernt worden sein.
fault-title-unknown = Bitte melden Sie sich an
fault-means-unknown = Diese Seite ist Mitgliedern vorbehalten. Möglicherweise ist Ihre Sitzung abgelaufen.
fault-title-key = Dafür brauchen Sie Ihren Schlüssel
fault-means-key = Single Sign-on erlaubt nur das Lesen. Entsperren Sie Ihren Schlüssel oder richten Sie ihn ein, um fortzufahren.
fault-title-forbidden = Kein Zugriff
fault-means-forbidden = Die Zugriffsrichtlinie erlaubt das nicht. Wenden Sie sich an den Administrator Ihres Programms, wenn Sie Zugriff benötigen.
fault-title-many = Zu viele Anfragen
fault-means-many = Warten Sie einen Moment und versuchen Sie es dann noch einmal.
fault-title-busy = Dienst nicht verfügbar
fault-means-busy = Nichts ist verloren. Versuchen Sie es in ein paar Minuten noch einmal.
fault-title-failed = Ein Fehler ist aufgetreten
fault-means-failed = Es ist ein interner Fehler aufgetreten. Versuchen Sie es erneut oder melden Sie ihn dem Betreiber.
fault-title-refused = Die Anfrage konnte nicht ausgeführt werden
fault-means-refused = Gehen Sie zurück, beheben Sie das unten genannte Problem und versuchen Sie es erneut.
left-here = In diesem Browser sind noch Entwürfe oder Anonymisierungspläne aus einer früheren Sitzung gespeichert.
left-here-remove = Entfernen
typed-sign-in = Ihre Eingaben sind gespeichert. Das Formular wird nach der Anmeldung wiederhergestellt.
typed-back = Zurück zum Formular
mend-answer = Prüfen Sie diese Angabe.
mend-sure = Nichts wurde gelöscht. Setzen Sie das Häkchen, wenn Sie sicher sind.
mend-reason = Wählen Sie einen Grund.
mend-identity = Wählen Sie, wie die Person sich ausgewiesen hat.
mend-key = Geben Sie die 43-stellige Schlüssel-ID ein. Lassen Sie sie exakt kopieren.
mend-lost-key = Das ist die ID des verlorenen Schlüssels. Geben Sie die ID des neuen ein.
mend-risk = Wählen Sie das maximale Restrisiko.
mend-hours = Geben Sie eine Zahl von Stunden an.
mend-days = Geben Sie eine Zahl von Tagen an.
mend-file = Wählen Sie eine Datei zum Hochladen.
mend-file-cut = Die Datei wurde unvollständig hochgeladen. Laden Sie sie erneut hoch.
mend-means = Wählen Sie, wie die Meldung eingegangen ist.
mend-longer = Diese Frist lässt sich nicht oder nicht mehr verlängern.
mend-unnamed = Die betroffenen Inhalte sind noch nicht benannt. Ergänzen Sie sie zuerst im Fall.
mend-agreement = Die Vereinbarung wurde inzwischen geändert. Lesen Sie sie noch einmal.
mend-about = Wählen Sie, worum es geht und was daran nicht stimmt.
mend-scope-both = Wählen Sie entweder alle oder einzelne Zwecke.
mend-purpose = Wählen Sie mindestens einen Zweck, für den Sie die Einwilligung widerrufen.
mend-scope = Wählen Sie den Umfang des Widerrufs.
mend-nobody = Niemand in diesem Programm hat diesen Namen oder diese E-Mail-Adresse.
fault-said = Technische Details
fault-start = Zur Startseite
fault-number = Nennen Sie bei Rückfragen diese Anfrage-ID:

# Das Log

log-title = Transparenz-Log
log-lead = Jede Erklärung hat eine feste Position in diesem Log, das nur ergänzt wird. Mit einer Kopie des Checkpoints lässt sich jeder geänderte oder entfernte Eintrag erkennen.
log-checkpoint = Checkpoint
log-length = Größe
log-size = { $count ->
    [one] { $count } Eintrag
   *[other] { $count } Einträge
}
log-root = Wurzel-Hash
log-key = Öffentlicher Schlüssel des Logs
log-fingerprint = Fingerabdruck des Schlüssels
log-succeeds = Nachfolger von
log-succeeds-hint = Anzeigen, was aus einer Sicherung wiederhergestellt wurde und was verloren ist
log-fingerprint-hint = Vergleichen Sie ihn mit dem Fingerabdruck aus einer vertrauenswürdigen Quelle.
log-signed = Checkpoint herunterladen
log-how = Das Log selbst prüfen
log-how-1 = Das Kommandozeilenprogramm speichert den Schlüssel, nachdem Sie den Fingerabdruck bestätigt haben, und prüft Nachweise dann offline:
log-how-2 = Sie können auch den Browser verwenden:
log-how-3 = Das Log implementiert C2SP tlog-tiles und IETF SCITT und ist daher auch mit Werkzeugen Dritter lesbar.
log-newest = Neueste Einträge
log-older-title = Ältere Einträge
log-jump = Einträge anzeigen vor
log-go = Anzeigen
log-entry = Eintrag
log-kind = Typ
log-at = Eingetragen
log-leaf = Hash
log-sealed-time = nur für Mitglieder
tile-walk = Merkle-Baum durchsehen
tile-title = Kachel des Merkle-Baums
tile-lead = Das Log ist ein Merkle-Baum aus Kacheln mit bis zu 256 Hashes. Jeder Hash deckt einen Eintrag oder eine ganze Kachel der Ebene darunter ab.
tile-above = Übergeordnete Kachel
tile-file = Kachel herunterladen
tile-entries = Einträge
tile-grows = Diese Kachel wächst mit dem Log.
tile-before = Vorherige Kachel
tile-after = Nächste Kachel
entry-title = Eintrag { $index }
entry-says = Inhalt
entry-sealed = Der Inhalt dieser Erklärung ist verschlüsselt. Das Log enthält seinen Hash, mit dem sich die Übereinstimmung nachweisen lässt.
entry-proof = Inklusionsnachweis
entry-without-script = Aktivieren Sie JavaScript, um den Nachweis im Browser zu prüfen, oder laden Sie die Dateien unten herunter.
entry-holds = Von Ihrem Browser geprüft: Dieser Eintrag steht im Log. Die Hashes unten führen vom Eintrag zur signierten Wurzel.
entry-fails = Der Nachweis konnte nicht bestätigt werden. Laden Sie die Dateien unten herunter und prüfen Sie sie mit dem Kommandozeilenprogramm.
entry-busy = Ihr Browser prüft den Nachweis.
entry-offline = Der Nachweis konnte nicht geladen werden, daher wurde nichts geprüft. Laden Sie die Seite neu, sobald der Dienst erreichbar ist.
entry-proof-file = Inklusionsnachweis herunterladen (.tlog-proof)
entry-statement-file = Signierte Erklärung mit Quittung herunterladen (.cose)
entry-own-word = Diese Seite kommt vom Dienst selbst. Wenn Sie sich nicht auf ihn verlassen wollen, prüfen Sie die Dateien mit einem Programm, das Sie anderswo bekommen haben.
entry-details = Details
entry-issuer = Signaturschlüssel
entry-issued = Signiert (Uhr des Signierenden)
entry-subject = Gegenstand
entry-payload = Hash des Inhalts
entry-before = Vorheriger Eintrag
entry-after = Nächster Eintrag

# Arten von Erklärungen

kind-sealed = Verschlüsselte Erklärung
kind-unreadable = Nicht lesbare Erklärung
kind-manifest = Manifest
kind-request-manifest = Manifest des Auftrags
kind-deliverable-manifest = Manifest des Arbeitsergebnisses
kind-agreement = Datennutzungsvereinbarung
kind-agreement-accepted = Annahme der Vereinbarung
kind-own-work = Erklärung zur Urheberschaft
kind-nda-check = NDA-Prüfung
kind-redaction-check = Schwärzungsprüfung
kind-task-authority = Erklärung zum Auftrag
kind-effort = Erklärung zum Aufwand
kind-withdrawal = Widerruf der Einwilligung
kind-review = Prüfung
kind-key-approval = Genehmigung des Schlüsselersatzes
kind-hold = Legal Hold
kind-hold-release = Aufhebung des Legal Hold
kind-hold-acknowledged = Bestätigung des Legal Hold
kind-case-step = Verfahrensschritt
kind-case-approval = Genehmigung der Löschung
kind-case-extension = Fristverlängerung
kind-counter-notice = Gegendarstellung
kind-release-received = Empfangsbestätigung
kind-purge-confirmed = Löschbestätigung
kind-use = Nutzungsnachweis
kind-scan = Scan
kind-clearance = Freigabeentscheidung
kind-access = Zugriffsvermerk
kind-case-opened = Fall eröffnet
kind-case-moved = Statusänderung im Fall
kind-case-answer = Antwort des Antragstellers
kind-case-searched = Suche im Fall
kind-erasure-ordered = Löschanordnung
kind-erased = Löschung
kind-retention = Aufbewahrungsfrist
kind-genesis = Genesis-Eintrag
kind-policy = Richtlinienversion
kind-key-enrolled = Schlüsselregistrierung
kind-key-rotated = Schlüsselwechsel
kind-key-revoked = Schlüsselwiderruf
kind-status = Status der Einreichung
kind-release = Release

# Beweise prüfen

verify-title = Nachweis prüfen
verify-lead = Wählen Sie die erhaltene Datei. Die Prüfung läuft im Browser, und die Datei wird nicht hochgeladen.
verify-script = Die Prüfung erfordert JavaScript, das deaktiviert ist. Sie können stattdessen das Kommandozeilenprogramm verwenden.
verify-file = Nachweis
verify-file-hint = Ein Release oder Prüfpaket (.zip), eine Löschbescheinigung (.pdf) oder eine signierte Erklärung (.cose). Hat eine Erklärung einen separaten Inklusionsnachweis (.tlog-proof), wählen Sie diese Datei danach.
verify-choose = Datei wählen
verify-drop = oder irgendwo auf dieser Seite ablegen
verify-same = Einzelne Datei gegen das Log prüfen
verify-progress = Fortschritt der Prüfung
verify-same-hint = Wählen Sie die Datei und ihre Begleitdateien, zusammen oder nacheinander. Die Seite zeigt, was noch fehlt.
verify-same-handed-in = Wenn Sie die Datei eingereicht haben:
verify-same-release = Wenn sie aus einem Release stammt:
verify-trust = Vertrauenswürdiger Log-Schlüssel
verify-trust-hint = Ohne Schlüssel wird alles außer der Identität des Logs geprüft. Beziehen Sie ihn aus einer vertrauenswürdigen Quelle, getrennt vom Nachweis.
verify-key = Schlüssel des Logs oder eine ganze Vertrauensdatei
verify-trust-file = Vertrauensdatei wählen
verify-own-key = Schlüssel dieses Logs verwenden
verify-own-key-hint = Diesen Schlüssel liefert der Dienst selbst. Vergleichen Sie zuerst den Fingerabdruck auf der Log-Seite.
verify-offline = Offline-Prüfung
verify-offline-hint = Dieselbe Prüfung gibt es als einzelne Datei, die offline läuft, auch für Nachweise aus anderen Logs.
verify-offline-file = Prüfseite herunterladen (verify.html)

# Register der Einwände

register-title = Melderegister
register-lead = Der Ausgang jeder Meldung und jedes Löschantrags ist öffentlich, die Identität der Antragsteller und der Inhalt ihrer Meldungen nicht.
register-object = Inhalt melden
register-years = Nach Jahren
register-year = Jahr
register-class = Kategorie
register-received = Eingegangen
register-upheld = Stattgegeben
register-rejected = Abgelehnt
register-undecided = Offen
register-median = Median bis zur Entscheidung
register-cases = Alle Fälle
register-empty = Bisher sind keine Meldungen eingegangen.
register-since = Seit
register-erased = { $count ->
    [one] { $count } Einreichung gelöscht
   *[other] { $count } Einreichungen gelöscht
}
register-releases = Betroffene Releases:
register-tables = Als CSV herunterladen:

class-copyright = Urheberrecht
class-illegal-content = Rechtswidrige Inhalte
class-personal-data = Personenbezogene Daten
class-confidentiality = Vertraulichkeit
class-withdrawal = Widerruf der Einwilligung
class-order = Anordnung eines Gerichts oder einer Behörde
class-retention = Ablauf der Aufbewahrungsfrist
class-other = Sonstiges

case-received = Eingegangen
case-means-received = Der Fall ist eingegangen und wird in Kürze bestätigt.
case-acknowledged = Eingang bestätigt
case-means-acknowledged = Der Eingang ist bestätigt. Als Nächstes sichtet ein Rechtsbeauftragter den Fall.
case-needs-info = Angaben angefordert
case-means-needs-info = Ein Rechtsbeauftragter benötigt weitere Angaben vom Antragsteller.
case-triaged = Vorprüfung
case-means-triaged = Ein Rechtsbeauftragter ermittelt die betroffenen Inhalte und die nächsten Schritte.
case-quarantined = In Quarantäne
case-means-quarantined = Der Zugriff auf den Inhalt ist gesperrt, und er darf während der Untersuchung nicht genutzt werden.
case-reviewing = In Prüfung
case-means-reviewing = Die Gründe beider Seiten werden abgewogen.
case-upheld = Stattgegeben
case-means-upheld = Dem Antrag wurde stattgegeben. Die Abhilfe wird vorbereitet.
case-partly-upheld = Teilweise stattgegeben
case-means-partly-upheld = Dem Antrag wurde für einen Teil des Inhalts stattgegeben.
case-rejected = Abgelehnt
case-means-rejected = Der Inhalt wird nicht entfernt. Der Antragsteller hat die Begründung erhalten.
case-remediating = Löschung läuft
case-means-remediating = Die betroffenen Inhalte werden gelöscht.
case-propagating = Empfänger werden benachrichtigt
case-means-propagating = Die Empfänger des Inhalts werden aufgefordert, ihre Kopien zu löschen.
case-closed = Abgeschlossen
case-means-closed = Der Fall wurde abgeschlossen.
case-countered = Gegendarstellung eingereicht
case-means-countered = Der Auftragnehmer, der den Inhalt eingereicht hat, widerspricht der Meldung.
case-restored = Wiederhergestellt
case-means-restored = Der Zugriff auf den Inhalt ist wiederhergestellt.
case-reopened = Wiedereröffnet
case-means-reopened = Der Fall wurde zur erneuten Prüfung wiedereröffnet.

# Einwand erheben

ground-dmca-notice = Urheberrecht: Meldung nach dem DMCA
ground-dsa-notice = Rechtswidrige Inhalte: Meldung nach dem Gesetz über digitale Dienste
ground-gdpr-erasure = Personenbezogene Daten: Löschung nach der DSGVO
ground-ccpa-deletion = Personenbezogene Daten: Löschung nach kalifornischem Recht
ground-trade-secret = Geschäftsgeheimnis oder Verletzung der Vertraulichkeit
ground-withdrawal = Widerruf der Einwilligung durch den Auftragnehmer
ground-court-order = Anordnung eines Gerichts oder einer Behörde
ground-retention = Ablauf der Aufbewahrungsfrist
ground-restore = Prüfung nach einer Wiederherstellung aus einer Sicherung
ground-misuse = Missbrauch des Kontos eines Auftragnehmers
grounds-title = Inhalt melden oder Löschung beantragen
grounds-lead = Teilen Sie uns mit, welcher Inhalt entfernt werden soll und warum. Ein Rechtsbeauftragter prüft Ihre Meldung und begründet die Entscheidung.
grounds-1 = Das Formular dauert etwa zehn Minuten. Sie brauchen weder ein Konto noch eine Einreichungs-ID.
grounds-2 = Beschreiben Sie den Inhalt, so gut Sie können. Wir suchen ihn.
grounds-3 = Nichts wird gespeichert, bevor Sie Ihre Angaben geprüft und „Meldung einreichen“ gewählt haben.
grounds-choose = Rechtsgrund wählen
grounds-choose-hint = Wählen Sie, was am besten passt. Passt mehreres, wählen Sie, was Ihnen am wichtigsten ist. Die Formulare folgen dem Gesetz und sind auf Englisch; antworten können Sie auf Deutsch.
grounds-link = Sie haben bereits eine Meldung eingereicht? Den Status sehen Sie über den Link, den Sie erhalten haben.

question-number = Frage { $number }
question-of = von { $count }
question-what = Welcher Inhalt ist betroffen?
question-secret = Was daran ist vertraulich?
question-order = Um welche Anordnung geht es?
question-why = Warum soll er entfernt werden?
question-find = Helfen Sie uns, den Inhalt zu finden
question-find-hint = Diese Angaben sind optional, beschleunigen aber die Suche.
question-who = Ihre Angaben
question-contact = Wie erreichen wir Sie?
question-contact-hint = Eine Angabe genügt. Mit einer E-Mail-Adresse erfahren Sie sofort, wenn etwas geschieht.
question-more = Weitere Angaben
question-sign = Erklärungen
files-title = Datei-Hashes
files-hint = Wenn Sie eine Kopie einer Datei haben, findet ihr SHA-256-Hash exakte Treffer. Jetzt wird nur der Hash gesendet. Die Datei können Sie später hochladen.
files-choose = Dateien wählen und Hashes berechnen
files-busy = Hashes werden berechnet …
check-answers = Angaben prüfen
check-again = Erneut prüfen
check-title = Prüfen Sie Ihre Angaben
send-title = Reichen Sie Ihre Meldung ein
send-hint = Mit dem Einreichen bestätigen Sie, dass Ihre Angaben nach bestem Wissen richtig sind.
send-kept = Ihre Angaben werden verschlüsselt und sind den Rechtsbeauftragten zugänglich. Das öffentliche Register zeigt die Kategorie Ihrer Meldung, aber weder Ihre Identität noch Ihre Angaben.
send = Meldung einreichen
not-sent = Das konnte nicht eingereicht werden
answer-agreed = Ja

fault-prefix = Fehler:
fault-summary = Bitte prüfen Sie einige Angaben
fault-missing = Füllen Sie dieses Feld aus: { $field }
fault-agree = Kreuzen Sie an, wenn Sie zustimmen: { $field }
fault-choose = Wählen Sie eine Antwort: { $field }
fault-email = Geben Sie eine E-Mail-Adresse wie name@example.org ein
fault-date = Wählen Sie ein Datum oder geben Sie es wie 2026-03-01 ein
fault-line = Schreiben Sie das in eine Zeile: { $field }
fault-long = Kürzen Sie das: { $field }
fault-files = Geben Sie pro Zeile einen SHA-256-Hash ein (64 Hexadezimalzeichen)

received-title = Ihre Meldung ist eingegangen
received-case = Ihre Fall-ID lautet
received-keep = Bewahren Sie diesen Link auf
received-keep-hint = Damit sehen Sie den Status Ihres Falls und beantworten Rückfragen. Er lässt sich nicht wiederherstellen. Halten Sie ihn geheim: Wer ihn hat, kann unsere Mitteilungen an Sie lesen.
received-next = Wie es weitergeht
received-next-1 = Ein Rechtsbeauftragter liest Ihre Meldung und sucht den Inhalt.
received-next-2 = Rückfragen erscheinen auf Ihrer Fallseite. Wenn Sie eine Adresse angegeben haben, erhalten Sie sie auch per E-Mail.
received-next-3 = Sie erfahren die Entscheidung mit ihren Gründen.
received-files = Belege können Sie auf Ihrer Fallseite hochladen.
received-follow = Status ansehen

case-title = Ihr Fall
case-same = Dieser Fall ist ein Duplikat eines anderen Falls, der fortgeführt wird:
case-question = Wir benötigen weitere Angaben
case-answer = Ihre Antwort
case-correct = Frühere Angaben berichtigen
case-correct-hint = Füllen Sie nur aus, was sich geändert hat.
case-send-answer = Antwort senden
case-said = Ihre Aktivität
said-answer = Sie haben geantwortet
said-objection-withdrawn = Sie haben Ihre Meldung zurückgezogen
said-file-sent = Sie haben eine Datei hochgeladen
said-action-filed = Sie haben ein Gerichtsverfahren mitgeteilt
erasure-done = Inhalte wurden gelöscht. Die Bescheinigung nennt, was vernichtet wurde und was bleibt.
erasure-certificate = Löschbescheinigung herunterladen (PDF)
case-decisions = Entscheidungen
case-counters = Gegendarstellungen
case-clocks = Fristen
case-longer = Frist verlängert
case-earliest = nicht vor
case-due = fällig bis
case-history = Verlauf
case-attach = Datei hochladen
case-attach-hint = Zum Beispiel Schriftverkehr, ein Vertrag oder die strittige Datei, bis 10 MB. Nur Rechtsbeauftragte können sie öffnen.
case-attach-which = Datei
case-attach-send = Hochladen
case-file = Gerichtsverfahren mitteilen
case-file-hint = Wenn Sie eine gerichtliche Anordnung beantragt haben und das fristgerecht mitteilen, bleibt der Inhalt bis zur Entscheidung in Quarantäne.
case-file-which = Gericht und Aktenzeichen
case-file-send = Mitteilen
case-withdraw = Meldung zurückziehen
case-withdraw-hint = Die Rechtsbeauftragten werden benachrichtigt. Das lässt sich nicht rückgängig machen, aber Sie können eine neue Meldung einreichen.
case-withdraw-send = Meldung zurückziehen
case-link = Diese Seite ist für alle, die ihren Link haben. Bewahren Sie ihn auf und behalten Sie ihn für sich.

# Beitreten und anmelden

sign-in-script = Die Anmeldung mit einem Schlüssel erfordert JavaScript, das deaktiviert ist.

# Einreichungen

submissions-program = Programm
submissions-empty = Sie haben noch nichts eingereicht. Ihre Einreichungen erscheinen hier mit ihrem Status.
withdraw-all = Einwilligung für alle meine Einreichungen widerrufen
keep-declaration = Was Sie unterschrieben haben, mit Beleg (PDF)
next-blocked = Eine Antwort oder eine Datei verhindert die Freigabe. Korrigieren Sie sie, oder warten Sie auf eine Ausnahme der Rechtsabteilung.
next-see-why = Grund ansehen
next-lost = Um mit dieser Arbeit teilzunehmen, beginnen Sie eine neue Einreichung.
next-finish = Das Unterschreiben wurde nicht abgeschlossen.
next-finish-go = Einreichung abschließen
next-review = Als Nächstes wird sie geprüft. Sie müssen nichts tun.
next-correct = Bei der Prüfung wurden Änderungen verlangt.
next-correct-go = Kommentare lesen und erneut einreichen
next-refused = Sie wurde geprüft, ist aber für keinen Zweck freigegeben.
next-case = Ein Löschverfahren schränkt sie ein. Sie können möglicherweise Stellung nehmen.
next-case-go = Verfahren ansehen
next-preserve = Bewahren Sie Ihre eigenen Kopien dieser Arbeit auf.
next-nothing = Sie müssen nichts tun.
submission-title = Ihre Einreichung
submission-of = Eingereicht am
submission-missing = Es fehlt noch:
submission-cleared = Freigegeben für:
pack-for = Für wen ist es bestimmt?
pack-for-legal = Ihre Rechtsberatung oder die Revision: alles, auch Legal Holds und Fälle
pack-for-contractor = Die einreichende Person: ihre Antworten, Scans und Prüfungen
pack-for-consumer = Einen Empfänger: Dateilisten und Status
pack-for-public = Alle anderen, etwa Anspruchsteller: Hashes, Signaturen und Status, ohne Dateien
pack-unredacted = Dieses Prüfpaket legt Legal Holds und Fälle offen. Um sie zurückzuhalten, exportieren Sie auf der Seite der Einreichung.
submission-cases = Fälle zu dieser Einreichung
submission-locked = in Quarantäne
submission-again = Nächste Schritte
submission-again-hint = Lesen Sie unten die Anmerkungen des Prüfers, berichtigen Sie Ihre Dateien oder Antworten und reichen Sie erneut ein. Markierte Stellen sehen Sie beim Überarbeiten.
submission-files = Dateien
keep-title = Quittungen herunterladen
keep-hint = Bewahren Sie die Quittungen bei Ihren Dateien auf. Sie belegen unabhängig von diesem Dienst, was Sie zu welchen Dateien signiert haben.
keep-statements = Ihre signierten Erklärungen mit Quittungen
keep-list = Manifest:
verify-same-browser = Wenn Sie im Browser eingereicht haben: die Dateien unter „Quittungen herunterladen“ auf der Seite Ihrer Einreichung.
submission-no-files = Zu dieser Einreichung sind keine Dateien gespeichert.
submission-file-erased = gelöscht
submission-files-erased = Ihre Dateien wurden gelöscht.
submission-files-locked = Ihre Dateien sind wegen eines Falls oder eines Legal Hold gesperrt. Solange können nur Rechtsbeauftragte sie öffnen.
submission-files-lost-key = Nur der Schlüssel, mit dem Sie die Dateien eingereicht haben, kann sie öffnen. Der neue kann es nicht.
submission-events = Beweiskette
submission-events-hint = Neueste zuerst. Jedes Ereignis ist eine signierte Erklärung im Log mit eigenem Inklusionsnachweis.
submission-reading = Mit Zustimmung des Auftragnehmers ging der Text anonymisierter Kopien zum Gegenlesen an { $provider }.
submission-more = Es gibt frühere Ereignisse.
event-says = Inhalt
event-proof = Nachweis für Eintrag { $index }
event-receipt = Beleg
role-request = Auftrag
role-deliverable = Arbeitsergebnis
actor-contractor = Sie
actor-reviewer = Prüfer
actor-legal = Rechtsbeauftragter
actor-consumer = Datennutzer
actor-service = Dienst
payload-withheld = Inhalt nicht offengelegt
payload-erased = Inhalt gelöscht

state-received = Eingegangen
state-means-received = Die Einreichung ist unvollständig: Es fehlen erforderliche Erklärungen.
state-attested = Erklärt
state-means-attested = Sie haben alle erforderlichen Erklärungen signiert. Die Einreichung wartet auf die Prüfung.
state-reviewed = Geprüft
state-means-reviewed = Die Arbeit wurde angenommen, ist aber für keinen Zweck freigegeben.
state-sent-back = Zurückgeschickt
state-means-sent-back = Ein Prüfer bittet um Änderungen. Die Anmerkungen stehen auf der Seite der Einreichung.
state-cleared = Freigegeben
state-means-cleared = Die Einreichung darf nur für Zwecke genutzt werden, in die Sie eingewilligt haben.
state-uncleared = Nicht freigegeben
state-means-uncleared = Die Einreichung ist derzeit für keinen Zweck freigegeben.
state-withdrawn = Widerrufen
state-means-withdrawn = Sie haben Ihre Einwilligung widerrufen. Die Einreichung darf nicht mehr genutzt werden.
state-quarantined = In Quarantäne
state-means-quarantined = Die Einreichung darf nicht genutzt werden, solange ein Fall sie sperrt.
state-erased = Gelöscht
state-means-erased = Der Inhalt ist endgültig gelöscht. Nur die Log-Einträge bleiben.
purpose-training = Modelltraining
purpose-evaluation = Modellevaluierung
purpose-redistribution = Weitergabe

# Für zuständige Personen

nav-cases = Fälle
office-empty = Es gibt keine Fälle. Meldungen und Löschanträge erscheinen hier.
office-case = Fall
office-state = Status
office-next = Nächste Frist
clock-paused = Ruht wegen eines Legal Hold und beginnt nach dessen Ende neu.
office-overdue = Überfällig:
office-approvals = { $count ->
    [one] { $count } weiterer Rechtsbeauftragter hat die Löschung genehmigt.
   *[other] { $count } weitere Rechtsbeauftragte haben die Löschung genehmigt.
}
office-steps = Weitere Aktionen
office-notice = Meldung
office-answer = Antwort des Antragstellers
office-withdrawn = Meldung zurückgezogen
office-filed = Gerichtsverfahren eingeleitet
office-counter = Gegendarstellung
office-files = SHA-256-Hashes von Dateien:
office-concerned = Betroffene Inhalte
office-alike = Mögliche Duplikate

# Errors of the service, by problem type

problem-malformed-request = Einige Angaben sind ungültig. Berichtigen Sie sie und versuchen Sie es erneut.
problem-payload-schema = Einige Angaben fehlen oder widersprechen sich. Prüfen Sie sie und versuchen Sie es erneut.
problem-too-large = Die Anfrage ist zu groß. Kürzen Sie den Text oder wählen Sie eine kleinere Datei.
problem-forbidden = Dazu sind Sie nicht berechtigt. Wenden Sie sich an den Administrator Ihres Programms.
problem-no-role = Ihr Schlüssel hat nicht die Rolle, die zum Signieren erforderlich ist.
problem-not-yours = Diese Einreichung gehört zu einem anderen Schlüssel.
problem-unknown-key = Dieser Schlüssel ist nicht registriert. Wählen Sie eine andere Schlüsseldatei oder bitten Sie um eine Einladung.
problem-key-suspended = Ihr Schlüssel ist gesperrt, weil Single Sign-on seine Rollen nicht mehr gewährt oder weil Ihre Identität gelöscht wurde. Melden Sie sich im ersten Fall erneut per Single Sign-on an, sobald Ihr Zugang wiederhergestellt ist. Eigene Arbeit können Sie weiterhin zurückziehen.
problem-sign-in-required = Dieses Programm verlangt eine aktuelle Anmeldung. Melden Sie sich per Single Sign-on an, um fortzufahren.
problem-revoked-key = Dieser Schlüssel wurde widerrufen. Verwenden Sie den Ersatzschlüssel oder bitten Sie Ihren Administrator um einen. Mit dem Schlüssel aus einer neuen Einladung können Sie frühere Arbeit nicht widerrufen.
problem-has-key = Diese Person hat bereits einen aktiven Schlüssel im Programm. Ersetzen Sie stattdessen diesen Schlüssel.
problem-last-admin = Das ist der einzige Administratorschlüssel. Registrieren Sie vor dem Widerruf einen weiteren Administrator.
problem-withdrawn = Diese Einreichung wurde widerrufen. Beginnen Sie eine neue Einreichung.
problem-locked = Diese Einreichung ist in Quarantäne und kann nicht geändert werden.
problem-erased = Dieser Inhalt ist gelöscht oder wird gerade gelöscht.
problem-on-hold = Die Arbeit steht unter Legal Hold. Ein Rechtsbeauftragter muss ihn zuerst aufheben.
problem-case-step = Das ist in diesem Stadium des Falls nicht möglich.
problem-case-moved-on = Der Status des Falls hat sich geändert. Laden Sie den Fall neu und wählen Sie den nächsten Schritt.
problem-concerned-list = Die Liste der betroffenen Inhalte ist ungültig. Berichtigen Sie sie und versuchen Sie es erneut.
problem-notice-repeated = Eine identische Meldung ist bereits eingegangen. Nutzen Sie den Link, den Sie erhalten haben, oder ergänzen Sie neue Angaben.
problem-too-many-answers = Dieser Fall nimmt keine weiteren Antworten an. Wenden Sie sich direkt an die Rechtsbeauftragten.
problem-review-outdated = Die Einreichung hat sich inzwischen geändert. Laden Sie sie neu und prüfen Sie sie erneut.
problem-text-superseded = Der Klauseltext wurde aktualisiert. Laden Sie die Seite neu und lesen Sie die neue Fassung.
problem-purpose-missing = Geben Sie den Zweck Ihres Zugriffs an, bevor Sie diese Akte öffnen.
problem-version-taken = Ein anderes Release hat bereits diese Version. Wählen Sie eine andere.
problem-nothing-to-release = Keine passende Einreichung ist für diesen Zweck freigegeben und frei von Legal Holds und offenen Fällen.
problem-agreement-not-accepted = Nehmen Sie die Datennutzungsvereinbarung an, bevor Sie ein Release herunterladen.
problem-link-expired = Dieser Link ist abgelaufen. Bitten Sie den Absender um einen neuen.
problem-stale = Gleichzeitig wurde eine andere Änderung vorgenommen. Laden Sie die Seite neu und versuchen Sie es erneut.
problem-busy = Der Dienst ist ausgelastet. Versuchen Sie es gleich noch einmal.
denied = Für diese Aktion sind Sie nicht berechtigt: { $action }.
mend-required = Füllen Sie dieses Feld aus.
mend-too-long = Dieser Text ist zu lang. Kürzen Sie ihn.
mend-characters = Entfernen Sie unsichtbare Zeichen sowie Leerzeichen am Anfang und Ende.
mend-submissions = Geben Sie pro Zeile eine gültige Einreichungs-ID ein.
mend-excerpt = Geben Sie für die Suche in Dateiinhalten mindestens 12 Buchstaben oder Ziffern ein.
mend-search-empty = Geben Sie einen Suchbegriff mit mindestens zwei Buchstaben, einen Datei-Hash, eine Wortfolge, ein Datum oder einen Status ein.
mend-search-operator = NOT, ein vorangestelltes Minuszeichen, Platzhalter und verschachtelte Alternativen werden nicht unterstützt. Geben Sie ganze Wörter ein, die alle vorkommen müssen, mit OR zwischen vollständigen Alternativen.
mend-search-dates = Das Anfangsdatum darf nicht nach dem Enddatum liegen.
mend-search-program = Geben Sie ein Programm an. Eine Suche ohne Suchbegriffe oder Datei-Hash umfasst nur ein Programm.
mend-no-work = Diese Person hat keine Einreichungen im Programm.
mend-hold-many = Für einen Legal Hold passen zu viele Einreichungen. Grenzen Sie die Suche ein oder wählen Sie einen Auftragnehmer, ein Release oder das ganze Programm.
mend-received = Prüfen Sie das Eingangsdatum. Es liegt in der Zukunft oder zu weit zurück.
mend-party = Sie sind an diesem Fall beteiligt, daher muss ein anderer Rechtsbeauftragter handeln.

# Why a submission is not cleared

uncleared-request-manifest = Ein aktuelles Manifest des Auftrags ist erforderlich.
uncleared-deliverable-manifest = Ein aktuelles Manifest des Arbeitsergebnisses ist erforderlich.
uncleared-own-work = Eine aktuelle Erklärung zur Urheberschaft ist erforderlich.
uncleared-nda-check = Eine aktuelle NDA-Prüfung ist erforderlich.
uncleared-redaction-check = Eine aktuelle Schwärzungsprüfung ist erforderlich.
uncleared-task-authority = Eine aktuelle Erklärung zum Auftrag ist erforderlich.
uncleared-effort = Eine aktuelle Erklärung zum Aufwand ist erforderlich.
uncleared-consent = Der Auftragnehmer hat in diesen Zweck nicht eingewilligt.
uncleared-withdrawn = Der Auftragnehmer hat die Einwilligung widerrufen.
uncleared-refused-clause = Eine Klausel wurde mit „Nein“ beantwortet. Die Antwort muss berichtigt werden.
uncleared-declared-risk = Das angegebene Restrisiko übersteigt das Maximum des Programms. Schwärzen Sie die Dateien und reichen Sie erneut ein.
uncleared-scan = Die Dateien wurden noch nicht gescannt.
uncleared-risk = Der Scan hat sensible Informationen gefunden, die das maximale Restrisiko des Programms übersteigen. Schwärzen Sie die Dateien und reichen Sie erneut ein.
uncleared-review = Die aktuellen Erklärungen wurden noch nicht geprüft.
uncleared-independent-review = Prüfer und Auftragnehmer müssen verschiedene Personen sein.
uncleared-acceptance = Kein Prüfer hat die Einreichung angenommen.
uncleared-hold = Die Einreichung steht unter Legal Hold.
uncleared-open-case = Zur Einreichung ist ein Fall offen.
uncleared-flag = Ein Warnhinweis erfordert eine Berichtigung durch den Auftragnehmer oder eine Ausnahme durch einen Rechtsbeauftragten.
uncleared-clearance-policy = Keine Regel der Freigaberichtlinie des Programms erlaubt diese Nutzung.
uncleared-evaluation = Eine Regel der Freigaberichtlinie konnte nicht ausgewertet werden. Wenden Sie sich an den Betreiber.
uncleared-other = Eine weitere Voraussetzung der Freigaberichtlinie ist nicht erfüllt.

# Events in a chain of custody

event-countered = Eingereicht
event-erase-all = Gesamte Einreichung
event-originals-uploaded = Originaldateien hochgeladen
event-originals-not-uploaded = Originaldateien nicht hochgeladen
summary-originals = Originale
summary-originals-uploaded = Hochgeladen
summary-originals-not-uploaded = Nicht hochgeladen
event-risk = Restrisiko: { $risk }
decided-training = Training
decided-evaluation = Evaluierung
decided-redistribution = Weitergabe
verdict-accepted = Angenommen
verdict-sent-back = Zurückgeschickt
act-view = Angesehen
act-download = Heruntergeladen
act-export = Exportiert
next-countered = Ein Löschverfahren schränkt sie ein. Sie haben Stellung genommen.
submission-earlier = Frühere Version
