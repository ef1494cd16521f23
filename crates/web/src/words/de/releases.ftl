
# Using releases

nav-releases = Releases
release = Release
releases-all = Alle Releases
releases-empty = Es gibt noch keine Releases. Sobald ein Administrator eines erstellt, erscheint es hier.
releases-waiting = { $count ->
    [one] { $count } Löschaufforderung erwartet Ihre Antwort
   *[other] { $count } Löschaufforderungen erwarten Ihre Antwort
}
releases-waiting-hint = Ein Teil eines von Ihnen heruntergeladenen Release wurde zurückgerufen. Löschen Sie ihn und bestätigen Sie die Löschung.
releases-waiting-go = Löschaufforderungen ansehen
release-for = { $count ->
    [one] { $count } Einreichung, für
   *[other] { $count } Einreichungen, für
}
release-name = Bezeichnung
release-made = Erstellt
release-judged = Größe des Logs bei der Freigabeprüfung
release-commitment = Commitment des Manifests
release-take = Herunterladen
release-take-hint = Wir protokollieren jeden Download. Zurückgerufene oder ausgesetzte Einreichungen sind nicht enthalten.
release-take-go = Archiv herunterladen (.tar)
release-take-tool = Verwenden Sie für große Releases das Kommandozeilenprogramm. Es setzt unterbrochene Downloads fort, prüft das Release und ergänzt ein Datenblatt:
release-check = Unabhängig prüfen
release-check-trust = Einmal: Holen Sie den Schlüssel des Logs, und vergleichen Sie seinen Fingerabdruck mit dem, der Ihnen genannt wurde.
release-check-unpack = Packen Sie das Archiv aus:
release-check-offline = Die Prüfung läuft offline. Sie vergleicht jede Datei mit dem Manifest und das Manifest mit dem Log:
release-check-state = Das Log hat derzeit { $size } Einträge. Um spätere Rückrufe und Aussetzungen zu prüfen, synchronisieren Sie es zuerst:
release-back = Rückrufe und Aussetzungen
release-back-warning = Einreichungen dieses Release sind ausgesetzt oder zurückgerufen. Ansehen, welche und was zu tun ist.
release-back-none = Es gibt keine Rückrufe oder Aussetzungen.
release-back-part = Nur ein Teil des Logs wurde geprüft. Der Rest kann Rückrufe oder Aussetzungen enthalten.
release-back-newest = Neueste Rückrufe und Aussetzungen ansehen
release-back-hint = Diese dürfen nicht mehr so genutzt werden, wie sie freigegeben wurden. Der Befehl attestry purge löscht zurückgerufene Einreichungen aus Ihrer Kopie und behält ausgesetzte.
release-back-further = Weiter im Log suchen
release-runs = Erfasste Nutzungen
release-runs-none = Niemand hat eine Nutzung angegeben, die Sie sehen können.
run-training = Training von
run-evaluation = Evaluierung von
run-all = alle Einreichungen darin
run-only = { $count ->
    [one] { $count } der Einreichungen darin
   *[other] { $count } der Einreichungen darin
}
run-which = Welche
run-by = vom Schlüssel

# The agreement for users

agreement = Datennutzungsvereinbarung
agreement-due = Sie müssen die Datennutzungsvereinbarung annehmen, bevor Sie ein Release herunterladen.
agreement-read = Vereinbarung lesen
agreement-accepted = Sie haben Fassung { $version } angenommen.
agreement-of-users = Datennutzer dieses Programms müssen die Vereinbarung annehmen. Für Ihre Rolle ist das nicht erforderlich.
agreement-lead = Das ist der vollständige Text. Ihre signierte Annahme enthält seinen Hash, sodass er später nicht ausgetauscht werden kann.
agreement-program = Programm
agreement-version = Fassung
agreement-accept = Annehmen
agreement-accept-hint = Als Nächstes sehen Sie die genaue Erklärung und signieren sie mit Ihrem Schlüssel.

# Stating a use

use-title = Nutzung erfassen
use-lead = Wird ein Teil des Release später zurückgerufen, zeigt dieser Eintrag, welche Ihrer Modelle betroffen sind. Im Programm können ihn nur Rechtsbeauftragte, Administratoren und Auditoren lesen.
use-run = Name des Laufs
use-run-hint = Zum Beispiel die ID in Ihrem Experiment-Tracker. Unter diesem Namen finden Sie den Lauf wieder.
use-kind = Art der Nutzung
use-kind-training = Modelltraining
use-kind-evaluation = Modellevaluierung
use-model = Modell
use-day = Datum der Nutzung
use-results = Hash der Ergebnisdatei
use-results-hint = Ein SHA-256-Hash (64 Hexadezimalzeichen). Die Datei wird nicht hochgeladen.
use-only = Genutzte Einreichungen
use-only-hint = Geben Sie pro Zeile eine Einreichungs-ID ein, oder lassen Sie das Feld leer, wenn Sie das ganze Release genutzt haben.
use-line = Schreiben Sie einen Namen in eine Zeile
use-choose = Wählen Sie die Art der Nutzung
use-day-unclear = Wählen Sie einen Tag, der nicht in der Zukunft liegt
use-results-unclear = Geben Sie einen SHA-256-Hash ein (64 Hexadezimalzeichen)
use-only-unclear = Geben Sie pro Zeile eine Einreichungs-ID ein, höchstens 1.000
use-only-not-in = Einige dieser Einreichungen sind nicht in diesem Release
use-stated-before = Sie haben diesen Lauf bereits erfasst, für dieses Release oder mit anderen Angaben. Berichtigen Sie die Angaben oder wählen Sie einen anderen Namen.

# What has to be removed

removals = Löschaufforderungen
removals-lead = Teile dieser von Ihnen heruntergeladenen Releases dürfen wegen einer Entscheidung oder eines Widerrufs nicht mehr genutzt werden.
removals-empty = Es liegen keine Löschaufforderungen vor.
removal-case = Fall
removal-what = { $count ->
    [one] { $count } Einreichung zu löschen
   *[other] { $count } Einreichungen zu löschen
}
removal-how = So löschen Sie die Inhalte
removal-how-hint = Das Kommandozeilenprogramm liest die Rückrufe aus dem Log, löscht die betroffenen Inhalte aus Ihrer Kopie und prüft den Rest. Geben Sie den Ordner des Release an:
removal-left = Sehen Sie dann nach, was anderswo übrig ist, und verwenden Sie denselben Befehl noch einmal mit drei Antworten: --copies für weitere Kopien, --backups für Sicherungen, --derived für alles, was daraus gemacht wurde. Schreiben Sie jeweils none, wenn es nie etwas gab, gone, wenn es gelöscht ist, oder was bleibt und warum: 'a tape until 2027-01-31: it is overwritten then'. Das Programm zeigt Ihnen eine Erklärung darüber, und Sie signieren sie.
removal-read = Aufforderung bestätigen
removal-read-hint = Damit wissen die Rechtsbeauftragten, dass Sie daran arbeiten. Die Löschbestätigung müssen Sie trotzdem signieren.
removal-due = Benachrichtigung ausstehend
removal-means-due = Sie bekommen gleich eine Nachricht.
removal-sent = Benachrichtigt
removal-means-sent = Löschen Sie die Inhalte und bestätigen Sie die Löschung.
removal-acknowledged = Zur Kenntnis genommen
removal-means-acknowledged = Sie haben die Aufforderung zur Kenntnis genommen. Löschen Sie die Inhalte und bestätigen Sie die Löschung.
removal-purge-confirmed = Löschung bestätigt
removal-means-purge-confirmed = Sie haben bestätigt, dass keine Kopie übrig ist.
removal-failed = Benachrichtigung fehlgeschlagen
removal-means-failed = Wir konnten Sie per E-Mail nicht erreichen. Sie müssen die Inhalte dennoch löschen und die Löschung bestätigen.
removal-escalated = Eskaliert
removal-means-escalated = Ein Rechtsbeauftragter fasst nach, weil Sie die Frist versäumt oder verbliebene Kopien gemeldet haben. Sie können die Löschung weiterhin bestätigen.

# Withdrawals

withdrawals = Rückrufe und Aussetzungen
withdrawals-lead = Das darf nicht mehr so benutzt werden, wie es freigegeben wurde. Das Neueste steht oben und ersetzt frühere Einträge zur selben Einreichung.
disposition-suspended = Ausgesetzt
disposition-means-suspended = Stellen Sie die Nutzung ein und bewahren Sie Ihre Kopien auf. Löschen Sie sie nicht.
disposition-recalled = Zurückgerufen
disposition-means-recalled = Löschen Sie Ihre Kopien.
withdrawals-heard = Diese Liste aktualisiert sich automatisch.
withdrawals-over = Die automatische Aktualisierung ist beendet. Laden Sie die Seite neu, um neue Einträge zu sehen.
withdrawals-still = Weiterhin freigegeben für:
withdrawals-without = Prüfung automatisieren
withdrawals-sync = Das Kommandozeilenprogramm liest dieselben Angaben direkt aus dem Log, wo Auslassungen erkennbar sind:
withdrawals-feed = Eigene Software kann diese Liste als Feed lesen. Der Feed ist ein Hinweis, kein Nachweis:
withdrawals-json = JSON-Feed

# Where work went

lineage = Datenherkunft
lineage-of = Einreichungs-ID oder Name eines Laufs
lineage-submission = Einreichung
lineage-no-release = Diese Einreichung ist in keinem Release, das Sie sehen können.
lineage-no-run = Niemand hat einen Lauf dieses Namens angegeben, den Sie sehen können.
lineage-runs = Läufe
lineage-arrived = Empfangen und geprüft:
lineage-drawn = Diagramm der Datenherkunft
lineage-drawn-hint = Das Diagramm führt von der Einreichung links über Releases zu Läufen rechts. Die Liste darunter enthält dieselben Angaben.
