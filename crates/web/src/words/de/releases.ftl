# Using releases

nav-releases = Releases
release = Release
releases-all = Alle Releases
releases-empty = Es gibt noch keine Releases. Sobald ein Administrator eines erstellt, erscheint es hier.
release-for = { $count ->
    [one] { $count } Einreichung, für
   *[other] { $count } Einreichungen, für
}
release-name = Bezeichnung
release-files = Dateien, ohne gelöschte Einreichungen
release-made = Erstellt
release-judged = Größe des Logs bei der Freigabeprüfung
release-commitment = Commitment des Manifests
release-take = Herunterladen
release-take-hint = Eine Datei enthält die Aufgaben, das Datenblatt und die Nachweise. Zurückgerufene und ausgesetzte Einreichungen fehlen darin. Wir protokollieren jeden Download.
release-take-go = ZIP-Datei herunterladen
release-take-tool = Das Kommandozeilenprogramm lädt dieselben Dateien herunter, setzt nach einer Unterbrechung fort und prüft das Ergebnis:
release-check = Download prüfen
release-check-trust = Einmal: Holen Sie den Schlüssel des Logs, und vergleichen Sie seinen Fingerabdruck mit dem, der Ihnen genannt wurde.
release-check-offline = Prüfen Sie einen Ordner oder die ZIP-Datei offline:
release-check-state = Um spätere Rückrufe und Aussetzungen zu prüfen, synchronisieren Sie zuerst das Log:
release-back = Rückrufe und Aussetzungen
release-lost = Dieses Release ging verloren, als der Dienst aus einer Sicherung wiederhergestellt wurde, und darf nicht mehr verwendet werden. Löschen Sie Ihre Kopien, außer denen ausgesetzter Einreichungen. Bitten Sie das Programm um ein neues Release.
release-back-warning = Einreichungen dieses Release sind ausgesetzt, zurückgerufen oder ersetzt. Ansehen, welche und was zu tun ist.
release-back-none = Es gibt keine Rückrufe oder Aussetzungen.
release-back-part = Nur ein Teil des Logs wurde geprüft. Der Rest kann Rückrufe oder Aussetzungen enthalten.
release-back-newest = Neueste Rückrufe und Aussetzungen ansehen
release-back-hint = Diese Einreichungen dürfen nicht mehr wie freigegeben genutzt werden. Ein neuer Download enthält sie nicht.
release-back-further = Weiter im Log suchen
release-runs = Erfasste Nutzungen
release-runs-none = Niemand hat eine Nutzung angegeben, die Sie sehen können.
run-training = Training von
run-evaluation = Evaluierung von
run-recipient = zur Bewertung weitergegeben an
run-all = für das ganze Release gemeldet
run-all-current = alle Einreichungen darin, außer denen, deren Rückruf dem Labor bekannt war
run-possible = Nur möglich: Es ist nicht sicher, dass das Labor diese Einreichung erhalten hat.
run-left-out = Laut Labor ausgelassen: Diese Einreichung war bereits ausgesetzt, zurückgerufen oder ersetzt.
run-ruled-out = Nicht enthalten: Das Labor hatte diese Einreichung nicht erhalten oder ihre Löschung bestätigt.
run-exception = Ausnahme: { $text }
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
use-other-purpose = Dieses Release erlaubt diese Art der Nutzung nicht.
use-restricted = Der Lauf enthielt Einreichungen, die zum Zeitpunkt der Nutzung ausgesetzt, zurückgerufen oder ersetzt waren.
use-exception = Wenn das zutrifft, signieren Sie: Der Eintrag vermerkt die Ausnahme für die Rechtsbeauftragten. Andernfalls korrigieren Sie Ihre Angaben.
use-partly-restricted = Einige Einreichungen dieses Release dürfen nicht mehr genutzt werden. Falls sie danach noch genutzt wurden, gehen Sie zurück und geben Sie das an.
use-line = Schreiben Sie einen Namen in eine Zeile
use-choose = Wählen Sie die Art der Nutzung
use-day-unclear = Wählen Sie einen Tag, der nicht in der Zukunft liegt
use-day-early = Wählen Sie einen Tag, an dem es das Release schon gab
use-included-recalled = Der Lauf enthielt Einreichungen, die bereits ausgesetzt, zurückgerufen oder ersetzt waren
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
removal-how-hint = Dieser Befehl löscht zurückgerufene Einreichungen aus einer entpackten Kopie, behält ausgesetzte und prüft den Rest. Löschen Sie die ZIP-Datei selbst und bestätigen Sie dann auf dieser Seite.
removal-read = Aufforderung bestätigen
removal-read-hint = Wenn Sie mehr Zeit brauchen, bestätigen Sie den Erhalt. Die Frist verlängert sich dadurch nicht, und die Löschung müssen Sie weiterhin bestätigen.
copies-paused = Wegen Legal Hold pausiert
copies-paused-lead = Wegen eines Legal Hold sind Löschaufforderungen in diesem Fall pausiert. Fordern Sie Empfänger nicht auf, betroffene Inhalte zu löschen. Nach der Aufhebung gelten die Aufforderungen wieder.
copies-revoked = Der Schlüssel dieses Empfängers ist widerrufen und kann keine Bestätigung signieren. Nehmen Sie direkt Kontakt auf und vermerken Sie unten das Ergebnis.
member-owes-deletion = Dieses Mitglied hat eine unbestätigte Löschaufforderung. Ein widerrufener Schlüssel kann sie nicht bestätigen; ein Rechtsbeauftragter müsste dann direkt nachfassen.
removal-due = Benachrichtigung ausstehend
removal-means-due = Löschen Sie die Inhalte und bestätigen Sie die Löschung.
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
disposition-superseded = Ersetzt
disposition-means-superseded = Die Einreichung wurde geändert. Löschen Sie Ihre Kopien dieser Version, sofern kein Legal Hold Sie zur Aufbewahrung verpflichtet. Nur ein späteres Release kann die geänderten Dateien enthalten.
withdrawals-heard = Diese Liste aktualisiert sich automatisch.
withdrawals-over = Die automatische Aktualisierung ist beendet. Laden Sie die Seite neu, um neue Einträge zu sehen.
withdrawals-still = Weiterhin freigegeben für:
withdrawals-without = Prüfung automatisieren
withdrawals-sync = Das Kommandozeilenprogramm liest dieselben Angaben direkt aus dem Log, wo Auslassungen erkennbar sind:
withdrawals-feed = Eigene Software kann diese Liste als Feed lesen. Der Feed ist ein Hinweis, kein Nachweis:
withdrawals-json = JSON-Feed

# Where work went

lineage = Datenherkunft
lineage-of = Einreichungs-ID, Lauf oder Modell
lineage-submission = Einreichung
lineage-no-release = Diese Einreichung ist in keinem Release, das Sie sehen können.
lineage-no-run = Es gibt keinen Lauf und kein Modell mit diesem Namen, die Sie sehen können.
lineage-runs = Läufe
lineage-arrived = Empfangen und geprüft:
lineage-drawn = Diagramm der Datenherkunft
lineage-drawn-hint = Das Diagramm führt von der Einreichung links über Releases zu Läufen rechts. Die Liste darunter enthält dieselben Angaben.

# Overview and contents

releases-todo = Zu erledigen
releases-todo-none = Es ist nichts zu erledigen.
releases-todo-suspended = ausgesetzte Einreichungen nicht mehr nutzen und aufbewahren
releases-records = Aufzeichnungen
release-submissions = Einreichungen
release-status = Status
release-not-downloaded = Nicht heruntergeladen
release-details = Details
release-contents = Inhalt
release-contents-next = Nächste Seite
release-occupation = Beruf
release-hours = Stunden
release-size = Größe
release-check-hint = Prüfen Sie die ZIP-Datei im Browser. Sie wird nicht hochgeladen.
release-too-large = Dieses Release hat zu viele Dateien für einen Download im Browser. Verwenden Sie das Kommandozeilenprogramm.
release-commands = Stattdessen die Kommandozeile verwenden
release-key-file = ist Ihre Schlüsseldatei.
release-key-file-go = Laden Sie sie auf Ihrer Kontoseite herunter.

# Dataset card

card-title = Datenblatt
card-lead = { $count ->
    [one] Die Zahlen umfassen { $count } derzeit nutzbare Einreichung.
   *[other] Die Zahlen umfassen die { $count } derzeit nutzbaren Einreichungen.
}
card-effort = Aufwand in Stunden
card-type = Dateityp
card-consent = Einwilligung für
card-show = Zahlen anzeigen
card-in-download = Die Zahlen für ein Release dieser Größe stehen in der Datei README.md des Downloads.
card-before = Vor der Nutzung
card-purpose = Dieses Release hat einen zulässigen Zweck:
card-sharing = Teilen oder veröffentlichen Sie eine Aufgabe nur, wenn in die Weitergabe eingewilligt wurde.
card-recalls = Prüfen Sie diese Seite vor jeder Nutzung. Nutzen Sie ausgesetzte Einreichungen nicht weiter und bewahren Sie sie auf. Löschen Sie zurückgerufene.
card-limits = Beruf und Aufwand beruhen auf Erklärungen der Auftragnehmer. Eine Erklärung belegt, was signiert wurde, nicht, dass es zutrifft.
card-layout = Im Download enthält tasks.jsonl zu jeder Aufgabe Prompt, Bewertungsschema, Dateien und zulässige Zwecke; README.md enthält das Datenblatt.

# Receipts

release-downloaded = Heruntergeladen
receipt-due = Empfang unbestätigt
receipt-signed = Empfang bestätigt
receipt-todo = Empfang bestätigen
receipt-hint = Prüfen Sie die ZIP-Datei im Browser und bestätigen Sie dann, dass sie unversehrt angekommen ist.
receipt-verify = Prüfen und Empfang bestätigen
receipt-trust = Um den Empfang zu bestätigen, geben Sie oben den Schlüssel des Logs an.
receipt-ready = Bestätigen Sie, dass dieses Release unversehrt angekommen ist. Die Bestätigung nennt, wie viele Einreichungen und Dateien Ihr Browser geprüft hat.
receipt-command = Bestätigen Sie den Empfang:
receipt-sign = Empfang bestätigen
receipt-unverified = Die geprüfte Datei ist nicht das Release dieses Programms. Wechseln Sie in das passende Programm, oder laden Sie das Release herunter und prüfen Sie es erneut.
receipt-outdated = Seit Ihrem Download wurden Einreichungen Ihrer Kopie ausgesetzt oder zurückgerufen. Prüfen Sie vor der Nutzung die Seite des Release.

# Confirming a deletion

deletion-title = Löschung bestätigen
deletion-go = Prüfen und bestätigen
deletion-due = Frist:
deletion-no-deadline = Es läuft keine Frist. Löschen Sie so bald wie möglich.
deletion-overdue = Überfällig
deletion-closed = Diese Aufforderung ist nicht offen: Sie wurde bestätigt, ausgesetzt oder zurückgenommen. Löschen Sie nur, was eine offene Aufforderung unten nennt.
deletion-preserve = Löschen Sie nicht das ganze Release. Ihre Kopie kann andere Einreichungen enthalten, die Sie aufbewahren müssen.
deletion-whole = Löschen Sie die ZIP-Datei und jeden daraus entpackten Ordner. Leeren Sie den Papierkorb.
deletion-extract = Entpacken Sie die ZIP-Datei, falls noch nicht geschehen, und löschen Sie dann die ZIP-Datei.
deletion-folders = Löschen Sie die oben genannten Ordner. Behalten Sie alles andere und leeren Sie den Papierkorb.
deletion-elsewhere = Löschen Sie die genannten Einreichungen aus anderen Kopien, Sicherungen und abgeleiteten Daten.
deletion-download = Laden Sie das Release erneut herunter.
deletion-download-hint = Speichern Sie es in einem neuen Ordner. Es enthält nur, was Sie weiter nutzen dürfen.
deletion-report = Was ist anderswo noch vorhanden?
deletion-copies = Andere Kopien
deletion-copies-hint = Auf anderen Computern, auf gemeinsamen Laufwerken oder bei Kollegen.
deletion-backups = Sicherungen
deletion-backups-hint = Einschließlich Snapshots und Versionsverlauf.
deletion-derived = Abgeleitete Daten
deletion-derived-hint = Evaluierungsprotokolle, Indizes, Embeddings und trainierte Modelle.
deletion-none = Es gab keine
deletion-gone = Alle gelöscht
deletion-remains = Einige sind noch vorhanden
deletion-what = Was noch vorhanden ist
deletion-why = Grund
deletion-until = Wird gelöscht bis
deletion-day = Datum der Löschung
deletion-choose = Wählen Sie eine Antwort
deletion-describe = Geben Sie in einer Zeile an, was noch vorhanden ist, und nennen Sie den Grund
deletion-date = Geben Sie ein gültiges Datum ein oder lassen Sie das Feld leer
deletion-too-early = Wählen Sie ein Datum, das nicht vor der Erstellung des Release liegt
deletion-was-used = Sie geben an, dass es keine abgeleiteten Daten gab, haben aber eine Nutzung dieser Einreichungen erfasst. Trainierte Modelle und Evaluierungsprotokolle sind abgeleitete Daten. Prüfen Sie Ihre Antwort, bevor Sie signieren.
deletion-changed = Die Liste der Einreichungen hat sich geändert. Prüfen Sie sie und fahren Sie dann fort.
deletion-stays-open = Sie melden verbleibende Inhalte, daher bleibt diese Aufforderung offen. Bestätigen Sie erneut, sobald sie gelöscht sind.

# Previewing a release

preview-go = Vorschau anzeigen
preview-title = Vorschau des Release
preview-has = Aufgaben müssen enthalten
preview-has-prompt = Einen Prompt als Text
preview-has-rubric = Ein Bewertungsschema als Text
preview-choose-purpose = Wählen Sie einen Zweck.
preview-included = Enthalten
preview-left-out = Nicht enthalten
preview-notified = Zu benachrichtigen
preview-final = Es wurde noch nichts erstellt. Ein Release lässt sich nachträglich nicht ändern.
preview-no-mail = Es wird keine E-Mail gesendet, weil das Programm keine Datennutzer hat oder E-Mail nicht eingerichtet ist.
preview-empty = Dieses Release wäre leer. Ändern Sie den Zweck oder die Filter, oder warten Sie, bis Einreichungen freigegeben sind.
preview-create = Release erstellen
preview-edit = Bearbeiten
preview-changed = Das Release wurde nicht erstellt
preview-changed-hint = Die Einreichungen haben sich seit Ihrer Vorschau geändert. Prüfen Sie die aktualisierte Vorschau und erstellen Sie dann das Release.
preview-why = Warum Einreichungen fehlen
preview-all = Es fehlt keine Einreichung.
preview-reason = Grund
preview-by-occupation = Nach Beruf
preview-unknown = Nicht verfügbar
preview-unknown-hint = Nicht angegeben, oder die Arbeit ist gesperrt, zurückgezogen oder gelöscht
preview-partial = Berufe werden für die ersten { $count } Einreichungen gezeigt. Die übrigen zählen unter „Nicht verfügbar“.
excluded-filtered = Herausgefiltert
excluded-filtered-hint = Freigegeben, passt aber nicht zu Ihren Filtern.
excluded-incomplete = Unvollständig
excluded-incomplete-hint = Es sind noch nicht alle Erklärungen signiert.
excluded-pending = Noch nicht freigegeben
excluded-pending-hint = Wartet auf Prüfung oder Freigabe.
excluded-sent-back = Zurückgeschickt
excluded-sent-back-hint = Bei der Prüfung wurden Änderungen verlangt.
excluded-not-cleared = Nicht freigegeben
excluded-not-cleared-hint = Geprüft, erfüllt aber die Freigaberichtlinie nicht.
excluded-purpose = Nur andere Zwecke
excluded-purpose-hint = Für diesen Zweck fehlt die Einwilligung oder die Freigabe.
excluded-restricted = Gesperrt
excluded-restricted-hint = Nicht verfügbar, solange eine Rechtssache offen oder der Arbeitgeber oder Kunde ausgeschlossen ist.
excluded-removed = Zurückgezogen oder gelöscht
excluded-removed-hint = Die Einwilligung wurde widerrufen oder der Inhalt gelöscht.
training-summary = Zusammenfassung der Trainingsdaten
training-summary-lead = Entwerfen Sie die Zusammenfassung der Trainingsdaten, die Kalifornien und die EU verlangen. Der Entwurf ist englisch, und Ihre Rechtsabteilung ergänzt ihn.
training-summary-hint = Geben Sie den Namen ein, unter dem Sie die Läufe des Modells erfasst haben. Die Zusammenfassung eines Release finden Sie auf dessen Seite.
training-summary-unknown = Sie haben keine Nutzung für ein Modell mit diesem Namen erfasst
training-summary-draft = Zusammenfassung entwerfen
training-summary-download = { $file } herunterladen
