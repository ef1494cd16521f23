### What the verifier says in a browser. Of Fluent, words.js reads blanks and a choice by $count.

## Verdicts

verified = Bestätigt
limit-unreadable = das Paket ist UNVOLLSTÄNDIG; seine unreadable.txt nennt die fehlenden Einreichungen
limit-completeness = die Vollständigkeit wurde nicht geprüft
limit-pages = geprüft wurden die angehängten Erklärungen, nicht die Seiten
unconfirmed = Stimmig, Log nicht bestätigt
incomplete = Nicht vollständig
failed = Nicht bestätigt
unchecked = Nicht geprüft
running = Wird geprüft
running-here = Nichts verlässt dieses Gerät.
witnessed = Die verlangten Zeugen haben das Log in dieser Größe gegengezeichnet.
unwitnessed = Sie haben keine Zeugen verlangt. Abweichende Ansichten des Logs würden daher nicht erkannt.
pack-unconfirmed = Alle Prüfungen sind bestanden, aber die Identität des Logs wurde nicht geprüft.
pack-trust = Geben Sie oben eine Vertrauensdatei oder den Schlüssel des Logs an, aus anderer Quelle als diesem Paket.
choose-next = Bisher stimmt alles. Als Nächstes fehlt:
first-fault = Erster Fehler:
do-not-rely = Verlassen Sie sich nicht darauf.
statement-unconfirmed = Signatur und Inklusionsnachweis sind gültig. Die Identität des Logs wurde nicht geprüft.
statement-trust = Geben Sie eine Vertrauensdatei oder den Schlüssel des Logs an, aus anderer Quelle als diesem Nachweis.
file-trust = Wer das Log signiert hat, wurde nicht geprüft: Geben Sie eine Vertrauensdatei oder seinen Schlüssel an, aus anderer Quelle als dieser Dateiliste.
file-trusted = Sie vertrauen diesem Log.
trust-unusable = Die Vertrauensdatei oder der Schlüssel ist ungültig. Berichtigen oder entfernen Sie die Angabe oben.
unable = Dieser Browser wird nicht unterstützt
unable-here = Öffnen Sie diese Seite aus einer Datei oder über HTTPS. Sonst erlauben Browser ihr nicht, Hashes zu berechnen.
unable-old = Dieser Browser kann keine Ed25519-Signaturen prüfen. Nehmen Sie Chrome oder Edge 137, Firefox 129, Safari 17 oder neuer.
pack-verified = Alles stimmt für das Log, dem Sie vertrauen, bei { $size } Einträgen.
statement-verified = Diese Erklärung ist Eintrag { $index } des Logs, dem Sie vertrauen.
file-verified = { $name } ist Byte für Byte das, was Eintrag { $index } des Logs festhält.
one-at-a-time = { $one } und { $other } lassen sich nicht zusammen prüfen. Wählen Sie sie nacheinander.

## What is still needed

need-statement = die Erklärung, zu der das gehört: eine Datei, deren Name auf .cose endet
need-proof = der Inklusionsnachweis der Erklärung (eine .tlog-proof-Datei)
need-checkpoint = die Datei checkpoint, die mit der Erklärung kam
need-opening = die Dateiliste, etwa openings/deliverable.json oder openings.jsonl eines Release
need-file = die Datei selbst
need-manifest = die Erklärung, die die Dateiliste festhält, etwa …-manifest.cose oder attestations.cose eines Release
need-genesis = der erste Eintrag des Logs, statements/00000000-genesis.cose im Release
need-payload = der Inhalt der Erklärung, payloads/{ $digest }.json

## What was checked

checked = Bestandene Prüfungen
checked-before = Vor dem Fehler bestandene Prüfungen
passed-opening = Die Dateiliste nennt eine Datei mit genau diesen Bytes: { $places }
passed-commitment = Die Erklärung ({ $kind }) hält die Dateiliste fest, also diese Bytes und keine anderen
passed-facts-signed = Der Auftragnehmer hat signiert, dass die Erklärung diese Dateiliste festhält
passed-facts-vouched = Der Dienst bürgt dafür, dass die Erklärung diese Dateiliste festhält
passed-signature = Die Erklärung ist mit dem Schlüssel signiert, den sie nennt, und unverändert
passed-path = Ihr Pfad führt als Eintrag { $index } zur Wurzel von { $size } Einträgen
passed-root = Diese Wurzel ist vom Log Ihres Vertrauens signiert
passed-checkpoint = Der Checkpoint mit { $size } Einträgen ist vom Log signiert und konsistent mit dem von { $first } Einträgen
passed-root-witnessed = Diese Wurzel ist vom Log Ihres Vertrauens signiert und wurde von den Zeugen gesehen, die Sie verlangen
passed-checkpoint-witnessed = Der Checkpoint mit { $size } Einträgen ist vom Log signiert, von den verlangten Zeugen gegengezeichnet und konsistent mit dem von { $first } Einträgen
passed-keys = Jeder Schlüssel war beim Signieren aktiv und hatte für jede lesbare Erklärung die erforderliche Rolle
passed-keys-unknown = Jeder Schlüssel war beim Signieren aktiv und hatte für jede lesbare Erklärung die erforderliche Rolle; bei { $unknown } Erklärungen fehlt die Registrierung des Schlüssels im Paket
passed-files = Jede von { $count } Dateien hat Größe und SHA-256 wie im Verzeichnis
passed-files-natives = Jede von { $count } Dateien hat Größe und SHA-256 wie im Verzeichnis, darunter { $natives } Dateien der Einreichung
passed-statements = Jede von { $count } Erklärungen ist mit dem Schlüssel signiert, den sie nennt, und steht an ihrem Platz im Log
passed-index = Das Verzeichnis ist vom Dienst des Logs signiert
passed-custody = Die Beweiskette ist lückenlos: Jedes Ereignis verweist auf das vorige. Ob das Paket Einträge des Logs auslässt, wurde nicht geprüft
passed-lists = Die Dateilisten sind die, die die Erklärungen festhalten
passed-rules = Richtlinien und Klauseln sind die Fassungen, die galten und angezeigt wurden
passed-members = { $count ->
    [one] Das Paket der einen Einreichung besteht alle Prüfungen für ein Einzelpaket und stimmt mit der Ladedatei überein
   *[other] Die Pakete aller { $count } Einreichungen bestehen alle Prüfungen für ein Einzelpaket und stimmen mit der Ladedatei überein
}

## What was not

not-checked = Nicht geprüft
believed = Dem Dienst geglaubt
not-other-files = Die übrigen gewählten Dateien: { $names }. Mit einer Zustandsdatei oder einem Export des Logs vergleicht attestry verify --status
totals = Summen für eine Zusammenfassung der Trainingsdaten
limit-totals = der Dienst hat diese Summen signiert; der Text einer Zusammenfassung ist nicht signiert
not-decisions = Entscheidungen wurden nicht nach den Regeln im Paket wiederholt. Das tut das Programm: attestry verify pack.zip --trust DATEI.
not-md5 = MD5 in der Ladedatei wurde nicht berechnet, wohl aber SHA-256 derselben Dateien.
not-notes = Notizen, Zwecke und Zeiten in der Beweiskette sind Angaben des Dienstes, mit dem Verzeichnis signiert.
not-stamps = Zeitstempel wurden nicht beurteilt. Das tut das Programm mit Zertifikaten Ihres Vertrauens: attestry verify pack.zip --trust DATEI --timestamp-trust ZERTIFIKATE.
not-others = Vollständigkeit: ob das Paket Erklärungen auslässt, etwa einen Widerruf. Mit einem Export der Logeinträge prüfen Sie das so: attestry verify pack.zip --trust DATEI --status EXPORT. Ereignisse nach diesem Checkpoint stehen nicht im Paket.
not-words = Der Inhalt der Erklärung: Die Datei enthält nur seinen Hash.
not-role = Ob der Schlüssel die erforderliche Rolle hatte oder widerrufen war. Das zeigt ein Prüfpaket.
not-receipts = Angehängte Quittungen: Der Inklusionsnachweis belegt dasselbe.
not-truth = Ob wahr ist, was über die Datei erklärt wurde.
not-withdrawn = Ob die Einwilligung für die Datei seither widerrufen wurde.
not-members = Welche Einreichungen in dieses Paket gehören: Das gibt nur der Dienst an.
not-pages = Der Text des PDF: Vergleichen Sie ihn mit dieser Seite. Namen und die Angaben der Rechtsabteilung und der Empfänger stehen nicht im Anhang.

## Packs

pack = Übersicht
submission = Einreichung
log = Log
succession = Aus einer Sicherung wiederhergestellt
succession-known = Setzt { $old } ab Eintrag { $size } fort. Spätere Einträge sind verloren; { $origin } hatte { $last } Einträge.
succession-unknown = Setzt { $old } ab Eintrag { $size } fort. Etwaige spätere Einträge sind verloren; ihre Zahl ist unbekannt.
log-key = Schlüssel des Logs
log-key-trusted = dem Sie vertrauen
log-key-unconfirmed = nicht bestätigt: Vergleichen Sie ihn mit einem aus anderer Quelle
position = Checkpoint
root = Wurzel-Hash
witnesses = Zeugen
witnesses-none = keine, die Sie verlangt haben
stamps = Zeitstempel
stamps-none = keine im Paket
stamps-unjudged = hier nicht beurteilt
reader = Exportiert für
reader-legal = die Rechtsabteilung
reader-auditor = die Revision
reader-contractor = den Auftragnehmer
reader-reviewer = einen Prüfer
reader-consumer = einen Datennutzer
reader-public = die Öffentlichkeit
scope = Umfang
scope-case = Fall
scope-hold = Legal Hold
scope-person = Person
scope-release = Release
scope-selection = Ausgewählte Einreichungen
status = Status
members = { $count ->
    [one] { $count } Einreichung
   *[other] { $count } Einreichungen
}
more-members = { $count ->
    [one] { $count } weitere Einreichung steht in submissions.csv.
   *[other] { $count } weitere Einreichungen stehen in submissions.csv.
}
events = Ereignisse
left = Ausgelassen
left-nothing = Kein Wortlaut wurde zurückgehalten oder gelöscht.
events-counted = { $readable } lesbar, { $withheld } zurückgehalten, { $erased } gelöscht
entries = { $count ->
    [one] { $count } Eintrag
   *[other] { $count } Einträge
}
left-withheld = { $count ->
    [one] { $count } Wortlaut wurde zurückgehalten: Das Paket ist für { $reader } erstellt.
   *[other] { $count } Wortlaute wurden zurückgehalten: Das Paket ist für { $reader } erstellt.
}
left-withheld-proven = Was signiert wurde, bleibt durch seinen Hash nachgewiesen.
left-erased = { $count ->
    [one] { $count } Wortlaut wurde gelöscht; niemand kann ihn lesen.
   *[other] { $count } Wortlaute wurden gelöscht; niemand kann sie lesen.
}
left-erased-proven = Dass etwas signiert wurde und wo es im Log steht, bleibt bewiesen.

## Certificates of erasure

erasures = Vom Dienst signierte Löschungen
erased-what = Vernichtet
erased-all = Die gesamte Einreichung
erased-at = Gelöscht am
erased-backups = Sicherungen laufen ab

## Chain of custody

custody = Beweiskette
key-unknown = ein Schlüssel, dessen Registrierung nicht im Paket ist
event-withheld = für diesen Leser zurückgehalten
event-erased = gelöscht: Niemand kann es mehr lesen
event-unreadable = Erklärung, die hier nicht lesbar ist
event-first = Anfang der Kette
key-of = { $who }, Schlüssel
event-entry = Eintrag { $index }
event-purpose = Zweck: { $purpose }
event-ground = Grundlage: { $ground }
event-matter = Angelegenheit: { $matter }
event-hold-match = Unter Legal Hold gestellt
role-contractor = Auftragnehmer
role-reviewer = Prüfer
role-legal = Rechtsabteilung
role-consumer = Datennutzer
role-admin = Administrator
role-auditor = Revision
role-service = der Dienst
event-follows = folgt auf { $leaf }
more-events = { $count ->
    [one] { $count } weiteres Ereignis steht in custody.json.
   *[other] { $count } weitere Ereignisse stehen in custody.json.
}
custody-picture = Beweiskette: { $count } Ereignisse
custody-listed = Dieselben Ereignisse folgen als Liste.
lane-contractor = Auftragnehmer
lane-reviewer = Prüfer
lane-officer = Recht
lane-service = Dienst
lane-other = andere

## Statements and their paths

statements = Erklärungen und Inklusionsnachweise
statements-hint = Jede Erklärung ist ein Blatt im Merkle-Baum des Logs. Der Nachweis liefert die Nachbar-Hashes; die übrigen werden bis zur signierten Wurzel berechnet.
statement = Erklärung
sealed = verschlüsselte Erklärung
subject = Gegenstand
signer = Signiert von
signed-at = Uhr des Signierenden
receipts = Gültige Quittungen
digest = Hash des Inhalts
leaf = Blatt
path = Inklusionsnachweis
path-of-statement = Inklusionsnachweis der Erklärung
entry = Eintrag { $index }
root-of = Wurzel von { $size }
path-root = Wurzel von { $size }
path-given = gegeben
path-computed = berechnet
path-picture = Pfad von Eintrag { $index } über { $steps } Hashes zur Wurzel von { $size } Einträgen
path-left = Mit { $sibling } links: { $parent }.
path-right = Mit { $sibling } rechts: { $parent }.
path-end = Das ist die Wurzel { $root }, die das Log signiert hat.

## Files

files-title = Dateien der Einreichung
side-request = Auftrag
side-deliverable = Arbeitsergebnis
earlier-version = { $side }, frühere Version { $version }
files-unlisted = Das Paket hat keine Dateiliste: Sie wurde für diesen Leser ausgelassen oder gelöscht.
files-elsewhere = Die Dateien selbst sind nicht im Paket.
files-erased = Alle Dateien dieser Liste wurden gelöscht.
list-committed = Eine Erklärung hält diese Liste fest.
list-uncommitted = Keine lesbare Erklärung hält diese Liste fest.
file-name = Datei
file-bytes = Bytes
file-title = Die Datei
file-committed = Festgehalten als
compare = Ist eine Ihrer Dateien darunter?
compare-choose = Datei wählen
compare-busy = Die Datei wird gelesen.
compare-unable = Dieser Browser kann die Datei nicht am Stück lesen. Vergleichen Sie ihren SHA-256 mit den Listen.
compare-same = { $name } ist Byte für Byte gleich { $places }.
compare-other = { $name } ist keine dieser Dateien oder wurde verändert.
files-there = Die Dateien sind im Paket und sind die der Liste.
files = { $count ->
    [one] { $count } Datei
   *[other] { $count } Dateien
}
more-files = { $count ->
    [one] { $count } weitere Datei steht in { $path }.
   *[other] { $count } weitere Dateien stehen in { $path }.
}
files-some-erased = { $count ->
    [one] { $count } Datei wurde gelöscht. Alle anderen sind im Paket und sind die der Liste.
   *[other] { $count } Dateien wurden gelöscht. Alle anderen sind im Paket und sind die der Liste.
}

## Statement types, named as on the pages. The PDFs and the custody page use the English names.

kind-manifest = Manifest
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
rotations-unsigned = Schlüsselwechsel ohne Signatur der Schlüssel, nur vom Dienst bezeugt: { $unsigned }.

## Releases

limit-recalls = spätere Rückrufe wurden nicht geprüft
release-trust = Geben Sie oben eine Vertrauensdatei oder den Schlüssel des Logs an, aus einer anderen Quelle als diesem Release.
release-name = Bezeichnung
release-purpose = Zweck
release-training = Training von Modellen
release-evaluation = Evaluierung von Modellen
release-redistribution = Weitergabe
release-contents = In dieser Kopie
release-absent = Als zurückgerufen oder ausgesetzt ausgelassen
passed-release = Der Dienst hat dieses Release signiert, und es ist Eintrag { $index } des Logs
passed-release-members = Jede Einreichung des Release ist vorhanden, sofern sie nicht nachweislich zurückgerufen oder ausgesetzt ist
passed-release-attestations = Die Erklärungen jedes Auftragnehmers sind signiert und protokolliert, betreffen diese Dateien und willigen in den Zweck ein
passed-release-files = Alle { $count } eingereichten Dateien stimmen Byte für Byte mit dem Release überein
passed-release-tasks = tasks.jsonl passt zu den Dateien und Erklärungen, soweit unten nichts anderes steht
passed-release-nothing-added = Es wurden keine Inhalte hinzugefügt
not-recalls = Rückrufe und Aussetzungen seit dem Download. Die Seite des Release nennt sie
not-attested-truth = Ob die Erklärungen zutreffen
not-documents = README.md samt Ladeeinstellungen, croissant.json, provenance.json, files.jsonl, SHA256SUMS, .gitattributes sowie Titel, Sektor und Schema des Berufs in tasks.jsonl
not-task-texts = Prompts, Bewertungsschemata und Referenzlisten in tasks.jsonl, deren Quelle eine E-Mail oder kein UTF-8 ist (Aufgaben: { $count }). attestry verify prüft sie
not-vouched = Einwilligung, Beruf und Aufwand, wo nur der Dienst dafür bürgt (Einreichungen: { $count })
not-ignored = Ignorierte Desktop- und Git-Dateien ({ $count }), etwa { $paths }

## What to do next

no-proof = { $name } ist kein Nachweis, den diese Seite für sich allein prüfen kann.
next-other-file = Wählen Sie die ZIP-Datei eines Release oder Prüfpakets, wie Sie sie heruntergeladen haben. Wurde der Download unterbrochen, wiederholen Sie ihn. Hat Ihr Browser sie entpackt, packen Sie den Ordner des Release als ZIP.
next-zip = Diese Seite liest nur ZIP-Archive. Laden Sie die ZIP-Datei von der Seite des Release herunter und wählen Sie diese.
next-single-file = Um sie stattdessen als einzelne eingereichte Datei zu prüfen, wählen Sie als Nächstes:
next-download = Prüfen Sie den Schlüssel des Logs, oder laden Sie das Release erneut herunter und wählen Sie die neue ZIP-Datei. Schlägt die Prüfung weiter fehl, wenden Sie sich an den Administrator des Programms.
trust-kept = { $name } ist keine Vertrauensdatei; der Schlüssel oben bleibt erhalten. Wählen Sie eine Datei wie log.policy.
status-proof = Statusnachweis
status-never = Nie freigegeben oder ausgeliefert. Das Log veröffentlicht nicht, ob solche Arbeiten in Quarantäne sind.
passed-statuses = Jeder Status ist vom Dienst des Logs signiert und steht im Log
status-none = kein öffentlicher Status
not-later-status = Ob eine Einreichung einen späteren Status hat. Das prüft der Befehl attestry verify mit --status.
not-matter = Was die Dokumente in matter/ besagen: Der Dienst hat ihre Hashes signiert. Wählen Sie eine Bescheinigung einzeln, um ihre Einträge zu prüfen.
status-as-of = Stand
limit-age = der Dienst hat diesen Status { $age } signiert
not-omitted = Dass kein Eintrag fehlt: Das hat der Dienst signiert, und der Monitor jedes Mitglieds kann eine falsche Angabe widerlegen.
