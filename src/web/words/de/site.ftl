# Was die Seiten sagen, auf Deutsch. Dieselben Meldungen wie in en.ftl.

# Um jede Seite

skip = Zum Inhalt
nav = Seiten
nav-verify = Beweis prüfen
nav-log = Das Register
nav-register = Einwände
nav-submissions = Meine Einreichungen
sign-in = Anmelden
sign-out = Abmelden
footer-log = Das Register
footer-api = Für Programme: die API
footer-object = Einwand erheben
back = Zurück
continue = Weiter
change = Ändern
optional = (freiwillig)
pages = Weitere Seiten der Liste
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
days = { $count ->
    [one] { $count } Tag
   *[other] { $count } Tagen
}
files = { $count ->
    [one] { $count } Datei
   *[other] { $count } Dateien
}

# Startseite

start-title = Ein Register, wer was über seine Arbeit gesagt hat
start-lead = Menschen reichen Arbeiten ein, die sie wirklich gemacht haben, damit Software daraus lernen kann. Was sie darüber versichern, ist unterschrieben und steht in einem öffentlichen Register, das niemand unbemerkt umschreiben kann.
start-tasks = Was möchten Sie tun?
start-object = Einwand gegen etwas Eingereichtes erheben
start-object-hint = Es gehört Ihnen, es ist vertraulich oder es geht um Sie. Sie brauchen kein Konto.
start-verify = Einen Beweis prüfen
start-verify-hint = Ein Paket oder eine unterschriebene Erklärung, die Sie bekommen haben. Ihr Browser prüft; die Datei bleibt auf Ihrem Gerät.
start-submissions = Sehen, was Sie eingereicht haben
start-submissions-hint = Wie es darum steht, was fehlt, und Ihre Quittungen.
start-log = Ins Register schauen
start-log-hint = Jeder Eintrag der Reihe nach, mit seinem Beweis.
start-log-size = { $count ->
    [one] Bisher gibt es { $count }.
   *[other] Bisher gibt es { $count }.
}
start-proves = Was das Register beweist
start-proves-who = Mit wessen Schlüssel eine Erklärung unterschrieben ist.
start-proves-what = Ihren genauen Wortlaut, bis zum letzten Zeichen.
start-proves-order = Ihren Platz in der Reihe aller Erklärungen, der bleibt, wie er ist.
start-not = Was es nicht beweist
start-not-true = Dass eine Erklärung wahr ist.
start-not-all = Dass anderswo nichts anderes gesagt wurde.
start-how = Wie es geht
start-how-1 = Wer etwas einreicht, entfernt Vertrauliches, beantwortet Fragen zur Arbeit und unterschreibt die Antworten.
start-how-2 = Jemand anderes prüft es. Geschriebene Regeln entscheiden, wofür die Arbeit benutzt werden darf.
start-how-3 = Jeder Schritt ist ein Eintrag im Register. Namen und Dateien stehen nicht darin: Sie sind verschlossen und können gelöscht werden.
start-how-4 = Jeder kann Einwände erheben. Bevor etwas vernichtet wird, müssen zwei Beauftragte zustimmen.

# Ablehnungen

fault-title-missing = Hier ist nichts
fault-means-missing = Vielleicht ist die Adresse falsch geschrieben, oder was hier war, ist weg.
fault-title-unknown = Bitte melden Sie sich an
fault-means-unknown = Das ist für Menschen, die der Dienst kennt. Vielleicht ist Ihre Sitzung vorbei.
fault-title-key = Dafür brauchen Sie Ihren Schlüssel
fault-means-key = Sie sind über Ihre Organisation angemeldet; das genügt zum Lesen. Melden Sie sich hierfür mit Ihrer Schlüsseldatei an.
fault-title-forbidden = Das ist nicht für Sie
fault-means-forbidden = Die Regeln lassen nicht zu, dass Sie das sehen oder tun.
fault-title-many = Zu viel auf einmal
fault-means-many = Warten Sie einen Moment und versuchen Sie es dann noch einmal.
fault-title-busy = Der Dienst kann das gerade nicht
fault-means-busy = Nichts ist verloren. Versuchen Sie es in ein paar Minuten noch einmal.
fault-title-failed = Hier ist etwas schiefgegangen
fault-means-failed = Es liegt nicht an Ihnen. Wer den Dienst betreibt, kann sehen, was geschehen ist.
fault-title-refused = Das hat nicht geklappt
fault-means-refused = Gehen Sie zurück, ändern Sie, was unten steht, und versuchen Sie es noch einmal.
typed-sign-in = Was Sie geschrieben haben, ist nicht verloren. Es steht wieder im Formular, sobald Sie angemeldet sind.
typed-back = Zurück zu dem, was Sie geschrieben haben
mend-answer = Prüfen Sie diese Angabe.
mend-sure = Nichts wurde gelöscht. Setzen Sie das Häkchen, wenn Sie sicher sind.
mend-reason = Wählen Sie einen Grund.
mend-identity = Wählen Sie, wie die Person sich ausgewiesen hat.
mend-key = Das ist keine Nummer eines Schlüssels. Sie hat 43 Zeichen: Lassen Sie sie kopieren.
mend-lost-key = Das ist die Nummer des verlorenen Schlüssels. Fragen Sie nach der des neuen.
mend-risk = Wählen Sie, wie viel Risiko bleiben darf.
mend-days = Geben Sie eine Zahl von Tagen an.
mend-file = Wählen Sie zuerst eine Datei.
mend-file-cut = Die Datei kam nicht ganz an. Senden Sie sie noch einmal.
mend-means = Wählen Sie, wie es ankam.
mend-longer = Diese Frist lässt sich nicht oder nicht mehr verlängern.
mend-unnamed = Noch hat niemand benannt, worum es in dem Fall geht.
mend-agreement = Die Vereinbarung wurde inzwischen geändert. Lesen Sie sie noch einmal.
mend-about = Wählen Sie, worum es geht und was daran nicht stimmt.
mend-scope-both = Sie haben alles gewählt und auch einzelne Nutzungen. Wählen Sie eines von beiden.
mend-purpose = Wählen Sie mindestens eine Nutzung, die Sie zurücknehmen.
mend-scope = Wählen Sie, was Sie zurücknehmen.
mend-nobody = Niemand in diesem Programm hat diesen Namen oder diese E-Mail-Adresse.
fault-said = Der Dienst sagt:
fault-start = Zur Startseite
fault-number = Wenn Sie das melden, nennen Sie diese Nummer:

# Das Register

log-title = Das Register
log-lead = Jede Erklärung hat einen Platz in diesem Register. Nichts wird je geändert oder herausgenommen: Wer eine Abschrift des unterschriebenen Standes hat, würde es merken.
log-checkpoint = Unterschriebener Stand
log-length = Länge
log-size = { $count ->
    [one] { $count } Eintrag
   *[other] { $count } Einträge
}
log-root = Wurzel aller Einträge
log-key = Schlüssel des Registers
log-fingerprint = Fingerabdruck des Schlüssels
log-fingerprint-hint = Vergleichen Sie ihn mit dem, den Ihnen jemand genannt hat, dem Sie vertrauen.
log-signed = Der unterschriebene Stand als Datei
log-how = Wie Sie das Register selbst prüfen
log-how-1 = Das Programm „attestry“ nimmt den Schlüssel, nachdem Sie seinen Fingerabdruck verglichen haben, und prüft alles ohne Netz:
log-how-2 = Ein Browser kann dasselbe:
log-how-3 = Das Register spricht C2SP tlog-tiles und IETF SCITT, also lesen es auch Werkzeuge von anderen.
log-newest = Neueste Einträge
log-older-title = Ältere Einträge
log-jump = Die vor Nummer
log-go = Zeigen
log-entry = Eintrag
log-kind = Was es ist
log-at = Eingetragen
log-leaf = Prüfsumme
log-sealed-time = für Mitglieder
tile-walk = Durch den Baum gehen
tile-title = Ein Teil des Baums
tile-lead = Das Register ist ein Baum aus Prüfsummen, in Kacheln zu höchstens 256. Jede Prüfsumme steht für einen Eintrag oder für eine ganze Kachel darunter.
tile-above = Die Kachel darüber
tile-file = Diese Kachel als Datei
tile-entries = Einträge
tile-grows = Diese Kachel wächst mit dem Register.
tile-before = Kachel davor
tile-after = Kachel danach
entry-title = Eintrag { $index }
entry-says = Was er sagt
entry-sealed = Der Wortlaut dieser Erklärung ist verschlossen. Im Register steht seine Prüfsumme: Wer den Wortlaut hat, kann beweisen, dass er es ist.
entry-proof = Sein Beweis
entry-without-script = Mit eingeschalteten Skripten prüft Ihr Browser den Beweis hier. Sie können auch die Dateien unten nehmen.
entry-holds = Von Ihrem Browser geprüft: Dieser Eintrag steht im Register. Jede Prüfsumme unten führt zur nächsten, bis zur Wurzel, die das Register unterschrieben hat.
entry-fails = Der Beweis konnte nicht bestätigt werden. Nehmen Sie die Dateien unten und prüfen Sie sie mit dem Programm.
entry-busy = Ihr Browser prüft den Beweis.
entry-offline = Der Beweis kam nicht an, also wurde nichts geprüft. Laden Sie die Seite neu, wenn der Dienst erreichbar ist.
entry-proof-file = Beweis des Platzes (.tlog-proof)
entry-statement-file = Die unterschriebene Erklärung mit Quittung (.cose)
entry-own-word = Diese Seite kommt vom Dienst selbst. Wenn Sie sich nicht auf ihn verlassen wollen, prüfen Sie die Dateien mit einem Programm, das Sie anderswo bekommen haben.
entry-details = Einzelheiten
entry-issuer = Unterschrieben mit dem Schlüssel
entry-issued = Unterschrieben, nach der Uhr der Person
entry-subject = Worum es geht
entry-payload = Prüfsumme des Wortlauts
entry-before = Eintrag davor
entry-after = Eintrag danach

# Arten von Erklärungen

kind-sealed = Verschlossene Erklärung
kind-unreadable = Erklärung, die nicht mehr zu lesen ist
kind-manifest = Liste der Dateien
kind-request-manifest = Liste der Dateien, die verlangt waren
kind-deliverable-manifest = Liste der Dateien Ihrer Arbeit
kind-agreement = Vereinbarung für Nutzer
kind-agreement-accepted = Vereinbarung angenommen
kind-own-work = Wessen Arbeit es ist
kind-nda-check = Vereinbarungen durchgesehen
kind-redaction-check = Vertrauliches entfernt
kind-task-authority = Wer die Arbeit wollte
kind-effort = Zeit und Beruf
kind-withdrawal = Einwilligung zurückgenommen
kind-review = Prüfung
kind-key-approval = Zustimmung, einen verlorenen Schlüssel zu ersetzen
kind-hold = Aufbewahrung: muss bleiben
kind-hold-release = Aufbewahrung beendet
kind-hold-acknowledged = Aufbewahrung bestätigt
kind-case-step = Schritt in einem Einwand
kind-case-approval = Zweite Person stimmt zu
kind-case-extension = Mehr Zeit für einen Einwand
kind-counter-notice = Antwort auf einen Einwand
kind-release-received = Ausgabe erhalten
kind-purge-confirmed = Kopien gelöscht
kind-use = Für ein Modell benutzt
kind-scan = Suche nach Vertraulichem
kind-clearance = Entscheidung über die Nutzung
kind-access = Jemand hat es angesehen
kind-case-opened = Einwand eingegangen
kind-case-moved = Einwand ging weiter
kind-case-answer = Antwort auf eine Frage
kind-case-searched = Suche zu einem Einwand
kind-erasure-ordered = Löschung angeordnet
kind-erased = Gelöscht
kind-retention = Wie lange Inhalte bleiben
kind-genesis = Anfang des Registers
kind-policy = Geltende Regeln
kind-key-enrolled = Schlüssel aufgenommen
kind-key-rotated = Schlüssel ersetzt
kind-key-revoked = Schlüssel beendet
kind-status = Öffentliches Wort zu einer Einreichung
kind-release = Ausgabe an Nutzer

# Beweise prüfen

verify-title = Einen Beweis prüfen
verify-lead = Wählen Sie, was Sie bekommen haben. Ihr Browser prüft es, und die Datei verlässt Ihr Gerät nicht.
verify-script = Zum Prüfen braucht es Skripte, die hier ausgeschaltet sind. Das Programm „attestry“ kann dasselbe ohne Browser.
verify-file = Der Beweis
verify-file-hint = Ein Prüfpaket (.zip) oder eine unterschriebene Erklärung (.cose). Wenn ihr Beweis in einer eigenen Datei ist (.tlog-proof), wählen Sie danach diese.
verify-choose = Datei wählen
verify-drop = oder irgendwo auf dieser Seite ablegen
verify-same = Ist das die Datei, die im Register steht?
verify-progress = Fortschritt der Prüfung
verify-same-hint = Wählen Sie die Datei und dann, einzeln oder auf einmal, was mit ihr kam. Die Seite sagt, was noch fehlt.
verify-same-handed-in = Wenn Sie die Datei eingereicht haben:
verify-same-release = Wenn sie aus einer Freigabe ist:
verify-trust = Wem Sie vertrauen
verify-trust-hint = Ohne das wird alles geprüft, nur nicht, wer das Register unterschrieben hat. Der Schlüssel sollte von jemandem kommen, dem Sie vertrauen, und nicht zusammen mit dem Beweis.
verify-key = Schlüssel des Registers oder eine ganze Vertrauensdatei
verify-trust-file = Vertrauensdatei wählen
verify-own-key = Schlüssel dieses Registers nehmen
verify-own-key-hint = Das ist das Wort dieses Dienstes selbst. Vergleichen Sie zuerst den Fingerabdruck auf der Seite des Registers.
verify-offline = Ohne diese Seite
verify-offline-hint = Dieselbe Prüfung ist eine Datei, die ohne Netz läuft, auch für Beweise aus anderen Registern.
verify-offline-file = Die Datei nehmen (verify.html)

# Register der Einwände

register-title = Einwände
register-lead = Alle können sehen, was aus Einwänden wurde. Niemand sieht hier, von wem sie sind oder was darin steht.
register-object = Einwand erheben
register-years = Nach Jahren
register-year = Jahr
register-class = Worum es geht
register-received = Eingegangen
register-upheld = Berechtigt
register-rejected = Abgelehnt
register-undecided = Offen
register-median = Die Hälfte entschieden in
register-cases = Jeder Einwand
register-empty = Bisher hat niemand Einwände erhoben.
register-since = Seit
register-erased = { $count ->
    [one] { $count } Einreichung gelöscht
   *[other] { $count } Einreichungen gelöscht
}
register-releases = Betroffene Freigaben:
register-tables = Als Tabellen (CSV):

class-copyright = Urheberrecht
class-illegal-content = Rechtswidrige Inhalte
class-personal-data = Personenbezogene Daten
class-confidentiality = Vertraulichkeit
class-withdrawal = Einwilligung zurückgenommen
class-order = Anordnung eines Gerichts oder einer Behörde
class-retention = Ende der Aufbewahrungszeit
class-other = Etwas anderes

case-received = Eingegangen
case-means-received = Der Einwand ist da und wird gleich bestätigt.
case-acknowledged = Bestätigt
case-means-acknowledged = Als Nächstes liest ihn eine zuständige Person.
case-needs-info = Frage gestellt
case-means-needs-info = Die zuständige Person muss mehr wissen, von der Seite, die den Einwand erhebt.
case-triaged = Wird angesehen
case-means-triaged = Der Inhalt wird gesucht und entschieden, wie es weitergeht.
case-quarantined = Inhalt gesperrt
case-means-quarantined = Niemand kann den Inhalt benutzen, solange geprüft wird.
case-reviewing = Wird entschieden
case-means-reviewing = Die Gründe beider Seiten werden abgewogen.
case-upheld = Berechtigt
case-means-upheld = Der Einwand ist berechtigt. Was daraus folgt, wird vorbereitet.
case-partly-upheld = Teilweise berechtigt
case-means-partly-upheld = Der Einwand ist für einen Teil des Inhalts berechtigt.
case-rejected = Abgelehnt
case-means-rejected = Der Inhalt bleibt. Die Gründe wurden mitgeteilt.
case-remediating = Wird ausgeführt
case-means-remediating = Was entschieden wurde, geschieht, zum Beispiel die Löschung.
case-propagating = Andere werden benachrichtigt
case-means-propagating = Wer den Inhalt bekommen hatte, wird aufgefordert, ihn zu entfernen.
case-closed = Abgeschlossen
case-means-closed = Alles, was geschehen musste, ist geschehen.
case-countered = Die andere Seite hat geantwortet
case-means-countered = Wer den Inhalt eingereicht hat, hält den Einwand für falsch.
case-restored = Inhalt wieder da
case-means-restored = Der Inhalt darf wieder benutzt werden.
case-reopened = Wieder offen
case-means-reopened = Es gab einen Grund, noch einmal hinzusehen.

# Einwand erheben

grounds-title = Einwand gegen etwas Eingereichtes erheben
grounds-lead = Sagen Sie, was hier nicht sein soll, und warum. Eine zuständige Person liest es, entscheidet und nennt die Gründe.
grounds-1 = Es dauert etwa zehn Minuten. Sie brauchen kein Konto und keine Nummer.
grounds-2 = Beschreiben Sie den Inhalt, so gut Sie können. Wir suchen ihn.
grounds-3 = Nichts wird gespeichert, bevor Sie alle Antworten gesehen und auf „Senden“ gedrückt haben.
grounds-choose = Worum geht es?
grounds-choose-hint = Wählen Sie, was am besten passt. Passt mehreres, wählen Sie, was Ihnen am wichtigsten ist. Die Formulare folgen dem Gesetz und sind auf Englisch; antworten können Sie auf Deutsch.
grounds-link = Sie haben schon einen Einwand erhoben? Öffnen Sie den Link, den Sie bekommen haben: Er zeigt, wie es darum steht.

question-number = Frage { $number }
question-of = von { $count }
question-what = Wogegen haben Sie etwas?
question-secret = Was daran ist geheim?
question-order = Um welche Anordnung geht es?
question-why = Warum soll es nicht hier sein?
question-find = Was hilft, es zu finden?
question-find-hint = Das alles ist freiwillig. Je mehr wir wissen, desto eher ist es gefunden.
question-who = Wer sind Sie?
question-contact = Wie erreichen wir Sie?
question-contact-hint = Eine Angabe genügt. Mit einer E-Mail-Adresse erfahren Sie sofort, wenn etwas geschieht.
question-more = Weiteres
question-sign = Bitte bestätigen Sie
files-title = Kopien, die Sie haben
files-hint = Wenn Sie eine Kopie einer Datei haben, findet ihr Fingerabdruck sie genau. Gesendet wird hier nur der Fingerabdruck. Die Datei selbst können Sie danach senden.
files-choose = Dateien wählen und Fingerabdrücke nehmen
files-busy = Einen Moment …
check-answers = Antworten ansehen
check-again = Noch einmal ansehen
check-title = Sehen Sie Ihre Antworten durch
send-title = Senden Sie jetzt Ihren Einwand
send-hint = Mit dem Senden sagen Sie, dass Ihre Antworten nach Ihrem Wissen stimmen.
send-kept = Ihre Antworten sind verschlossen und für die zuständigen Personen. Alle können sehen, dass es einen Einwand gibt und welcher Art er ist, nicht von wem oder was darin steht.
send = Senden
not-sent = Das wurde nicht gesendet
answer-agreed = Ja

fault-prefix = Problem:
fault-summary = Einige Antworten brauchen noch etwas
fault-missing = Füllen Sie das aus: { $field }
fault-agree = Kreuzen Sie an, wenn Sie zustimmen: { $field }
fault-choose = Wählen Sie eine Antwort: { $field }
fault-email = Schreiben Sie eine E-Mail-Adresse wie name@example.org
fault-date = Wählen Sie einen Tag oder schreiben Sie ihn wie 2026-03-01
fault-line = Schreiben Sie das in eine Zeile: { $field }
fault-long = Kürzen Sie das: { $field }
fault-files = Schreiben Sie in jede Zeile einen Fingerabdruck: 64 Ziffern und Buchstaben von a bis f

received-title = Ihr Einwand ist da
received-case = Seine Nummer ist
received-keep = Bewahren Sie diesen Link auf
received-keep-hint = Er zeigt, wie es um Ihren Einwand steht, und Sie können darüber Fragen beantworten. Niemand kann ihn Ihnen noch einmal sagen. Wer ihn hat, kann lesen, was Ihnen mitgeteilt wird: Behalten Sie ihn für sich.
received-next = Wie es weitergeht
received-next-1 = Eine zuständige Person liest Ihren Einwand und sucht den Inhalt.
received-next-2 = Wenn etwas unklar ist, werden Sie gefragt: per E-Mail, wenn Sie eine Adresse angegeben haben, und immer auf der Seite hinter dem Link.
received-next-3 = Sie erfahren die Entscheidung mit ihren Gründen.
received-files = Haben Sie eine Datei, die zeigt, was Sie sagen? Sie können sie auf der Seite hinter dem Link senden.
received-follow = Sehen, wie es steht

case-title = Ihr Einwand
case-same = Er betrifft dasselbe wie ein anderer Einwand, der weitergeht:
case-question = Sie werden etwas gefragt
case-answer = Ihre Antwort
case-correct = Berichtigen, was Sie vorher geschrieben haben
case-correct-hint = Füllen Sie nur aus, was sich geändert hat.
case-send-answer = Antwort senden
case-said = Was Sie hier gesagt haben
said-answer = Sie haben geantwortet
said-objection-withdrawn = Sie haben Ihren Einwand zurückgenommen
said-file-sent = Sie haben eine Datei gesendet
said-action-filed = Sie sind vor Gericht gegangen
case-decisions = Entscheidungen
case-counters = Was die andere Seite sagt
case-clocks = Fristen, die laufen
case-longer = Das dauert länger
case-earliest = nicht vor
case-due = bis
case-history = Was bisher geschah
case-attach = Eine Datei senden
case-attach-hint = Ein Brief, ein Vertrag oder die Datei, um die es geht. Sie darf bis zu 10 MB haben. Nur die zuständigen Personen können sie öffnen.
case-attach-which = Welche Datei?
case-attach-send = Datei senden
case-file = Ich habe bei einem Gericht eine Anordnung beantragt
case-file-hint = Wenn Sie das rechtzeitig sagen, bleibt der Inhalt gesperrt, während das Gericht entscheidet.
case-file-which = Bei welchem Gericht, und unter welchem Aktenzeichen?
case-file-send = Mitteilen
case-withdraw = Den Einwand zurücknehmen
case-withdraw-hint = Den zuständigen Personen wird mitgeteilt, dass Sie keinen Einwand mehr haben. Das lässt sich nicht rückgängig machen, aber Sie können einen neuen erheben.
case-withdraw-send = Zurücknehmen
case-link = Diese Seite ist für alle, die ihren Link haben. Bewahren Sie ihn auf und behalten Sie ihn für sich.

# Beitreten und anmelden

sign-in-lead = Für Menschen, die Arbeiten einreichen, prüfen oder betreuen.
sign-in-script = Um sich mit einem Schlüssel anzumelden, braucht es Skripte, die hier ausgeschaltet sind.
sign-in-key = Mit Ihrem Schlüssel
sign-in-file = Wählen Sie Ihre Schlüsseldatei
sign-in-file-hint = Ihr Name endet meist auf .pem. Ihr Browser behält den Schlüssel bis zum Abmelden so, dass ihn niemand kopieren kann. Die Datei wird nicht gesendet.
sign-in-busy = Sie werden angemeldet …
sign-in-provider = Mit dem Konto Ihrer Organisation
sign-in-provider-hint = Sie können alles lesen, was für Sie ist. Um Erklärungen zu unterschreiben, brauchen Sie Ihren Schlüssel.
sign-in-provider-go = Zu Ihrer Organisation
sign-in-none = Sie haben keinen Schlüssel?
sign-in-none-hint = Sie bekommen einen mit einer Einladung. Fragen Sie, wer Sie um Ihre Arbeit gebeten hat. Dort hilft man Ihnen auch, wenn die Datei verloren oder die Passphrase vergessen ist.
key-none = Das ist keine Schlüsseldatei. Wählen Sie die, die Sie beim Beitreten gespeichert haben; ihr Name endet meist auf .pem.
key-unable = Dieser Browser kann solche Schlüssel nicht benutzen. Nehmen Sie einen neueren: Chrome oder Edge 137, Firefox 129, Safari 17 oder später.
enroll-title = Treten Sie mit Ihrem eigenen Schlüssel bei
enroll-lead = Sie wurden eingeladen. Ein Schlüssel unterschreibt, was Sie hier sagen, damit es niemand in Ihrem Namen sagen kann, auch nicht dieser Dienst.
enroll-make = Machen Sie einen Schlüssel
enroll-make-hint = Er entsteht auf Ihrem Gerät und wird als Datei gespeichert. Der Dienst sieht ihn nie.
enroll-make-go = Schlüssel machen und speichern
enroll-made = Ihr Browser speichert die Datei jetzt. Falls Sie sie nicht bei Ihren Downloads finden, speichern Sie sie noch einmal:
enroll-keep = Bewahren Sie die Datei sicher auf
enroll-keep-hint = Sie brauchen die Datei und ihre Passphrase bei jeder Anmeldung. Legen Sie eine Kopie dorthin, wo sonst niemand herankommt, etwa in einen Passwortmanager. Geht eines davon verloren, können Sie nicht mehr unterschreiben.
enroll-kept = Ich habe die Datei gespeichert und weiß, wo sie ist
enroll-join = Treten Sie bei
enroll-join-hint = Ihre Einladung gilt einmal.
enroll-join-go = Mit diesem Schlüssel beitreten
enroll-no-code = In der Adresse fehlt die Einladung. Öffnen Sie den ganzen Link, den Sie bekommen haben.
enroll-not-valid = Diese Einladung ist unbekannt, verbraucht oder abgelaufen. Sind Sie damit schon beigetreten, melden Sie sich mit Ihrem Schlüssel an. Sonst bitten Sie um eine neue, wo Sie diese bekommen haben.
enroll-invited-by = Wer Sie einlädt
enroll-by-program = Jemand, der dieses Programm verwaltet
enroll-by-service = Jemand, der diesen Dienst verwaltet
enroll-by-operator = Wer diesen Dienst betreibt
enroll-by-sign-in = Sie haben sich mit dem Konto Ihrer Organisation angemeldet
enroll-invited-as = Ihre Aufgabe
enroll-tool = Mit dem Programm „attestry“
enroll-tool-hint = Wenn Sie das Programm haben, kann es dasselbe:
enroll-tool-link = DER GANZE LINK

# Einreichungen

submissions-program = Programm
submissions-empty = Sie haben noch nichts eingereicht. Danach sehen Sie hier, wie es darum steht.
submissions-tool = Wenn Sie das Programm haben, kann es dasselbe. Die ersten beiden Zeilen braucht es nur einmal:
submission-title = Ihre Einreichung
submission-of = Eingereicht am
submission-missing = Es fehlt noch:
submission-cleared = Sie darf benutzt werden für:
submission-cases = Einwände dagegen
submission-locked = solange gesperrt
submission-again = Was jetzt zu tun ist
submission-again-hint = Was die Prüfung sagt, steht unten bei ihr. Berichtigen Sie Ihre Dateien oder Antworten, und reichen Sie sie dann neu ein.
submission-files = Dateien
keep-title = Ihr eigener Beweis
keep-hint = Speichern Sie dies bei Ihren Dateien. Damit können Sie auch ohne diesen Dienst zeigen, was Sie über welche Bytes unterschrieben haben.
keep-statements = Was Sie unterschrieben haben, mit Quittungen
keep-list = Dateiliste:
verify-same-browser = Wenn Sie das im Browser getan haben: die Dateien unter „Ihr eigener Beweis“ auf der Seite Ihrer Einreichung.
submission-no-files = Die Dateien sind nicht hier, oder nicht mehr.
submission-file-erased = gelöscht
submission-files-erased = Ihre Dateien wurden gelöscht.
submission-files-locked = Ihre Dateien sind gesperrt, weil sie zu einem Fall gehören oder aufbewahrt werden müssen. Solange das gilt, können nur die zuständigen Personen sie öffnen.
submission-files-lost-key = Nur der Schlüssel, mit dem Sie die Dateien eingereicht haben, kann sie öffnen. Der neue kann es nicht.
submission-events = Was damit geschah
submission-events-hint = Das Neueste zuerst. Jedes Ereignis ist eine unterschriebene Erklärung im Register, mit eigenem Beweis.
submission-more = Davor ist noch mehr geschehen.
event-says = Was sie sagt
event-proof = Beweis von Eintrag { $index }
event-receipt = Erklärung mit Quittung
role-request = Was verlangt war
role-deliverable = Ihre Arbeit
actor-contractor = Sie
actor-reviewer = Prüfung
actor-legal = Zuständige Person
actor-consumer = Nutzer der Arbeit
actor-service = Der Dienst
payload-withheld = wird Ihnen nicht gezeigt
payload-erased = der Wortlaut wurde gelöscht

state-received = Nicht vollständig
state-means-received = Etwas ist angekommen, aber noch nicht alles, was dazu gesagt werden muss.
state-attested = Wartet auf Prüfung
state-means-attested = Sie haben alles gesagt, was nötig ist. Als Nächstes sieht es jemand anderes an.
state-reviewed = Geprüft, nicht freigegeben
state-means-reviewed = Die Arbeit wurde angenommen, ist aber für keinen Zweck freigegeben.
state-sent-back = An Sie zurück
state-means-sent-back = Bei der Prüfung werden Sie gebeten, etwas zu ändern. Die Anmerkung steht unten.
state-cleared = Darf benutzt werden
state-means-cleared = Es darf nur für das benutzt werden, worin Sie eingewilligt haben.
state-uncleared = Darf nicht benutzt werden
state-means-uncleared = Es darf nicht benutzt werden, oder nicht mehr.
state-withdrawn = Zurückgenommen
state-means-withdrawn = Sie haben Ihre Einwilligung zurückgenommen. Niemand darf es mehr benutzen.
state-quarantined = Gesperrt
state-means-quarantined = Niemand kann es benutzen, solange ein Einwand geprüft wird.
state-erased = Gelöscht
state-means-erased = Der Inhalt ist endgültig weg. Geblieben ist nur, dass er hier war.
purpose-training = Training von Modellen
purpose-evaluation = Bewertung von Modellen
purpose-redistribution = Weitergabe an andere

# Für zuständige Personen

nav-cases = Fälle
office-empty = Es gibt keinen Fall. Wenn jemand einen Einwand erhebt, steht er hier.
office-case = Fall
office-state = Wie es steht
office-next = Was als Nächstes fällig ist
office-overdue = Überfällig:
office-approvals = { $count ->
    [one] { $count } weitere Person hat zugestimmt.
   *[other] { $count } weitere Personen haben zugestimmt.
}
office-steps = Wie es weitergehen kann
office-said = Was geschrieben wurde
office-nothing-said = In diesem Fall hat niemand etwas geschrieben.
office-notice = Der Einwand
office-answer = Über den Link
office-withdrawn = Der Einwand wurde zurückgenommen
office-filed = Bei einem Gericht wurde eine Anordnung beantragt
office-counter = Die andere Seite
office-files = Fingerabdrücke von Dateien:
office-concerned = Worum es geht
office-alike = Andere Fälle, die dasselbe betreffen könnten
