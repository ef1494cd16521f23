### What the verifier says in a browser. Of Fluent, words.js reads blanks and a choice by $count.

## Verdicts

verified = Bestätigt
unconfirmed = Stimmig, Register nicht bestätigt
incomplete = Nicht vollständig
failed = Nicht bestätigt
unchecked = Nicht geprüft
running = Wird geprüft
running-here = Nichts verlässt dieses Gerät.
witnessed = Die Zeugen, die Sie verlangen, haben das Register in dieser Größe gesehen.
unwitnessed = Sie haben keine Zeugen verlangt: Dass das Register allen dasselbe zeigt, sagt nur es selbst.
pack-unconfirmed = Alles wurde geprüft, nur nicht, wer das Register ist.
pack-trust = Geben Sie oben eine Vertrauensdatei oder den Schlüssel des Registers an, aus anderer Quelle als diesem Paket.
choose-next = Bisher stimmt alles. Als Nächstes fehlt:
first-fault = Das Erste, was nicht stimmt:
do-not-rely = Verlassen Sie sich nicht darauf.
statement-unconfirmed = Unterschrift und Pfad stimmen. Wer das Register unterschrieben hat, wurde nicht geprüft.
statement-trust = Geben Sie eine Vertrauensdatei oder den Schlüssel des Registers an, aus anderer Quelle als diesem Beweis.
file-trust = Wer das Register unterschrieben hat, wurde nicht geprüft: Geben Sie eine Vertrauensdatei oder seinen Schlüssel an, aus anderer Quelle als dieser Dateiliste.
file-trusted = Sie vertrauen diesem Register.
trust-unusable = Ihre Angabe, wem Sie vertrauen, ist unbrauchbar. Berichtigen oder entfernen Sie sie oben.
unable = Dieser Browser kann das nicht
unable-here = Öffnen Sie diese Seite aus einer Datei oder über HTTPS: Sonst lassen Browser sie keine Prüfsummen berechnen.
unable-old = Dieser Browser kann keine Ed25519-Unterschriften prüfen. Nehmen Sie Chrome oder Edge 137, Firefox 129, Safari 17 oder neuer.
pack-verified = Alles stimmt für das Register, dem Sie vertrauen, bei { $size } Einträgen.
statement-verified = Diese Erklärung ist Eintrag { $index } des Registers, dem Sie vertrauen.
file-verified = { $name } ist Byte für Byte das, was Eintrag { $index } des Registers festhält.
one-at-a-time = { $one } und { $other } lassen sich nicht zusammen prüfen. Wählen Sie sie nacheinander.

## What is still needed

need-statement = die Erklärung, zu der das gehört: eine Datei, deren Name auf .cose endet
need-proof = der Beweis, dass die Erklärung im Register steht: ihre Datei .tlog-proof
need-checkpoint = die Datei checkpoint, die mit der Erklärung kam
need-opening = die Dateiliste, etwa openings/deliverable.json oder openings.jsonl einer Freigabe
need-file = die Datei selbst
need-manifest = die Erklärung, die die Dateiliste festhält, etwa …-manifest.cose oder attestations.cose einer Freigabe
need-genesis = der erste Eintrag des Registers, statements/00000000-genesis.cose der Freigabe
need-payload = der Wortlaut der Erklärung, die Datei payloads/{ $digest }.json

## What was checked

checked = Was geprüft wurde
checked-before = Was bis dahin in Ordnung war
passed-opening = Die Dateiliste nennt eine Datei mit genau diesen Bytes: { $places }
passed-commitment = Die Erklärung ({ $kind }) hält die Dateiliste fest, also diese Bytes und keine anderen
passed-facts-signed = Wer die Arbeit eingereicht hat, hat unterschrieben, dass die Erklärung diese Dateiliste festhält
passed-facts-vouched = Der Dienst bürgt dafür, dass die Erklärung diese Dateiliste festhält
passed-signature = Die Erklärung ist mit dem Schlüssel unterschrieben, den sie nennt, und unverändert
passed-path = Ihr Pfad führt als Eintrag { $index } zur Wurzel von { $size } Einträgen
passed-root = Diese Wurzel ist vom Register Ihres Vertrauens unterschrieben
passed-checkpoint = Der Stand von { $size } Einträgen ist vom Register unterschrieben; er setzt den von { $first } Einträgen fort
passed-root-witnessed = Diese Wurzel ist vom Register Ihres Vertrauens unterschrieben und wurde von den Zeugen gesehen, die Sie verlangen
passed-checkpoint-witnessed = Der Stand von { $size } Einträgen ist vom Register unterschrieben und wurde von den Zeugen gesehen, die Sie verlangen; er setzt den von { $first } Einträgen fort
passed-keys = Kein Schlüssel war beim Unterschreiben beendet, und jeder hatte die Rolle für das, was lesbar ist
passed-keys-unknown = Kein Schlüssel war beim Unterschreiben beendet, und jeder hatte die Rolle für das, was lesbar ist; bei { $unknown } Erklärungen fehlt die Aufnahme des Schlüssels im Paket
passed-files = Jede von { $count } Dateien hat Größe und SHA-256 wie im Verzeichnis
passed-files-natives = Jede von { $count } Dateien hat Größe und SHA-256 wie im Verzeichnis, darunter { $natives } Dateien der Einreichung
passed-statements = Jede von { $count } Erklärungen ist mit dem Schlüssel unterschrieben, den sie nennt, und steht an ihrem Platz im Register
passed-index = Das Verzeichnis ist vom Dienst des Registers unterschrieben
passed-custody = Die Verwahrkette ist lückenlos: Jedes Ereignis nennt das vorige und lässt keine Erklärung aus
passed-lists = Die Dateilisten sind die, die die Erklärungen festhalten
passed-rules = Regeln und Klauseln sind die, die galten und gezeigt wurden

## What was not

not-checked = Was nicht
not-decisions = Entscheidungen wurden nicht nach den Regeln im Paket wiederholt. Das tut das Programm: attestry verify pack.zip --trust DATEI.
not-md5 = MD5 in der Ladedatei wurde nicht berechnet, wohl aber SHA-256 derselben Dateien.
not-notes = Notizen, Zwecke und Zeiten in der Verwahrkette sind Angaben des Dienstes, mit dem Verzeichnis unterschrieben.
not-stamps = Zeitstempel wurden nicht beurteilt. Das tut das Programm mit Zertifikaten Ihres Vertrauens: attestry verify pack.zip --trust DATEI --timestamp-trust ZERTIFIKATE.
not-others = Dass es keine weiteren Erklärungen zur Einreichung gibt, sagt nur der Dienst. Was nach diesem Stand zurückgenommen oder widerrufen wurde, steht nicht im Paket.
not-words = Was die Erklärung sagt: In der Datei steht nicht ihr Wortlaut, nur seine Prüfsumme.
not-role = Ob der Schlüssel die Rolle dafür hatte und ob er beendet war. Das zeigt ein Prüfpaket.
not-receipts = Angehängte Quittungen: Der Beweis zeigt dasselbe.
not-truth = Ob wahr ist, was über die Datei erklärt wurde.
not-withdrawn = Ob die Datei seither zurückgenommen wurde.

## Packs

pack = Was dieses Paket ist
submission = Einreichung
log = Register
log-key = Schlüssel des Registers
log-key-trusted = dem Sie vertrauen
log-key-unconfirmed = nicht bestätigt: Vergleichen Sie ihn mit einem aus anderer Quelle
position = Stand
root = Wurzel
witnesses = Zeugen
witnesses-none = keine, die Sie verlangt haben
stamps = Zeitstempel
stamps-none = keine im Paket
stamps-unjudged = hier nicht beurteilt
reader = Erstellt für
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
left-withheld-proven = Was unterschrieben wurde, bleibt durch seine Prüfsumme bewiesen.
left-erased = { $count ->
    [one] { $count } Wortlaut wurde gelöscht; niemand kann ihn lesen.
   *[other] { $count } Wortlaute wurden gelöscht; niemand kann sie lesen.
}
left-erased-proven = Dass etwas unterschrieben wurde und wo es im Register steht, bleibt bewiesen.

## Chain of custody

custody = Verwahrkette
key-unknown = ein Schlüssel, dessen Aufnahme nicht im Paket ist
event-withheld = für diesen Leser zurückgehalten
event-erased = gelöscht: Niemand kann es mehr lesen
event-unreadable = Erklärung, die hier nicht lesbar ist
event-first = Anfang der Kette
key-of = { $who }, Schlüssel
event-entry = Eintrag { $index }
event-purpose = Zweck: { $purpose }
event-ground = Grundlage: { $ground }
event-follows = folgt auf { $leaf }
more-events = { $count ->
    [one] { $count } weiteres Ereignis steht in custody.json.
   *[other] { $count } weitere Ereignisse stehen in custody.json.
}
custody-picture = Verwahrkette: { $count } Ereignisse
custody-listed = Dieselben Ereignisse folgen als Liste.
lane-contractor = Einreichung
lane-reviewer = Durchsicht
lane-officer = Aufsicht
lane-service = Dienst
lane-other = andere

## Statements and their paths

statements = Erklärungen und ihre Pfade
statements-hint = Jede Erklärung ist ein Blatt im Baum des Registers. Die Prüfsummen neben ihrem Pfad sind gegeben; die anderen werden berechnet, bis zur Wurzel, die das Register unterschrieben hat.
statement = Die Erklärung
sealed = verschlossene Erklärung
subject = Worum es geht
signer = Unterschrieben von
signed-at = Nach der Uhr der Person
receipts = Gültige Quittungen
digest = Prüfsumme des Wortlauts
leaf = Blatt
path = Ihr Pfad zur Wurzel
path-of-statement = Der Pfad der Erklärung zur Wurzel
entry = Eintrag { $index }
root-of = Wurzel von { $size }
path-root = Wurzel von { $size }
path-given = gegeben
path-computed = berechnet
path-picture = Pfad von Eintrag { $index } über { $steps } Prüfsummen zur Wurzel von { $size } Einträgen
path-left = Mit { $sibling } links: { $parent }.
path-right = Mit { $sibling } rechts: { $parent }.
path-end = Das ist die Wurzel { $root }, die das Register unterschrieben hat.

## Files

files-title = Dateien der Einreichung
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
