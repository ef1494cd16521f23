# Looking after a program

nav-program = Mitglieder
program-client = Auftraggeber
program-clearance = Freigaberichtlinie
program-risk = Maximales Restrisiko
program-members = Aktuelle und frühere Mitglieder
program-unnamed = Nur Administratoren und Rechtsbeauftragte sehen die Namen der Mitglieder.
program-who = Name
program-does = Rollen
program-key = Schlüssel-ID
program-nobody = Name nicht bekannt
program-ended = Widerrufen
program-more = Weitere Mitglieder
program-more-invited = Weitere Einladungen
program-invited = Offene Einladungen
program-invited-none = Zurzeit ist niemand eingeladen.
program-until = Läuft ab am
program-cancel = Einladung widerrufen
member-contractor = Auftragnehmer
member-reviewer = Prüfer
member-legal = Rechtsbeauftragter
member-consumer = Datennutzer
member-admin = Administrator
member-auditor = Auditor
member-may-contractor = reicht Arbeit ein
member-may-reviewer = prüft Einreichungen und nimmt sie an oder schickt sie zurück
member-may-legal = entscheidet Fälle und verwaltet Legal Holds
member-may-consumer = lädt Releases herunter
member-may-admin = lädt Mitglieder ein und erstellt Releases
member-may-auditor = hat Lesezugriff auf alle Akten
member-joined = Registriert
member-end = Diesen Schlüssel widerrufen
member-end-hint = Ein widerrufener Schlüssel kann nicht mehr signieren. Frühere Signaturen bleiben gültig. Das lässt sich nicht rückgängig machen. Wer Arbeit eingereicht hat, braucht den Schlüssel für einen Widerruf und erhält diese Möglichkeit nur mit einem Ersatzschlüssel zurück, nicht mit einer neuen Einladung.
member-end-own = Das ist Ihr eigener Schlüssel. Sie werden abgemeldet.
member-end-go = Schlüssel widerrufen
key-end-compromised = Kompromittiert
key-end-lost = Verloren
key-end-left-program = Programm verlassen
key-end-misuse = Missbrauch
key-end-enrolled-in-error = Irrtümlich registriert

# Forgetting who somebody is

forget-title = Personendaten löschen
forget-hint = Für frühere Mitglieder, die ihr Recht auf Vergessenwerden ausüben. Ihre signierten Erklärungen bleiben.
forget-lead = Danach kann niemand den Namen zurückholen, auch dieser Dienst nicht.
forget-own = Das sind Sie selbst.
forget-goes = Was gelöscht wird
forget-goes-name = Name und E-Mail-Adresse, und offene Einladungen für die Person
forget-goes-keys = Dass alle ihre Schlüssel in diesem Programm einer Person gehören
forget-goes-seen = Was zu ihrer Identität notiert wurde, als ein verlorener Schlüssel ersetzt wurde
forget-goes-programs = Dieselben Angaben in jedem anderen Programm, das ein Mitglied mit dieser E-Mail-Adresse hat
forget-stays = Was bleibt
forget-stays-programs = Angaben, die andere Programme zu dieser Person haben. Ein Administrator von „operations“ kann sie überall löschen.
forget-stays-log = Das Log, mit allem, was sie signiert hat
forget-stays-work = Ihre Einreichungen. Deren Entfernung erfordert einen Widerruf oder die Entscheidung eines Rechtsbeauftragten.
forget-stays-key = Dieser Schlüssel, der signieren kann, bis Sie ihn widerrufen. Verwaltet Single Sign-on seine Rollen, wird er dauerhaft gesperrt.
forget-stays-backups = Der Name in Sicherungskopien, bis diese gelöscht sind
forget-first = Bevor Sie fortfahren
forget-first-review = Einreichungen, die noch auf die Prüfung warten, können danach nicht mehr angenommen werden. Warten Sie die Prüfung ab.
forget-first-hold = Der Name kann nicht gelöscht werden, solange die Person oder ihre Arbeit von einem Legal Hold oder einem offenen Fall betroffen ist. Bleibt Arbeit gespeichert, behält die Person ihre Passkeys, damit sie ihre Einwilligung widerrufen kann.
forget-alone = Eine zweite Genehmigung ist nicht erforderlich.
forget-sure = Ich bestätige, dass diese Daten endgültig gelöscht werden sollen
forget-go = Daten löschen

# Inviting

invite-title = Mitglied einladen
invite-lead = Die eingeladene Person erstellt über einen Link einen Schlüssel und registriert sich.
invite-name = Name
invite-email = E-Mail-Adresse
invite-email-hint = Eine Adresse ist eine Person. So sieht niemand die eigene Arbeit unter anderem Namen durch.
invite-go = Einladung erstellen
invited-title = Einladung erstellt
invited-lead = Schicken Sie diesen Link an
invited-hint = Der Link wird nur einmal angezeigt und gilt nur einmal. Wer ihn hat, kann sich registrieren; geben Sie ihn daher nicht weiter. Er läuft ab am
programs-all = Alle Programme
programs-since = Erstellt
programs-more = Weitere Programme
open-program = Programm erstellen
open-lead = Ein Programm ist eine Sammlung von Arbeit mit eigenen Mitgliedern und eigenen Bedingungen.
open-name = Kurzer Name
open-name-hint = Kleinbuchstaben, Ziffern, Punkte und Bindestriche. Der Name ist im Log öffentlich und darf nichts Vertrauliches enthalten.
open-title = Titel
clearance-standard = Standard: Der Dienst scannt jede Datei, und ein Prüfer nimmt die Einreichung an
clearance-reviewed = Manuelle Prüfung: Prüfer lesen jede Datei, ein Scan ist nicht erforderlich
clearance-commissioned = Auftragsarbeit: wie Standard, aber auch eigens für dieses Programm erstellte Arbeit wird angenommen
risk-none-known = Keines bekannt
risk-low = Gering
risk-medium = Mittel
risk-high = Hoch

# Terms

program-originals = Originaldateien
program-originals-allowed = Auftragnehmer und Portale dürfen Dateien hochladen, die noch nicht anonymisiert sind.
program-originals-forbidden = Das Hochladen von Originalen ist verboten. Auftragnehmer anonymisieren auf dem eigenen Gerät, und Portale können keine Entwürfe vorbereiten.
program-originals-no-module = Dieser Dienst kann nicht im Browser anonymisieren, daher brauchen Auftragnehmer die Kommandozeile. Bitten Sie den Betreiber, das Browser-Modul zu installieren.
program-originals-allow = Hochladen von Originalen erlauben
program-originals-forbid = Hochladen von Originalen verbieten
key-is-suspended = Gesperrt
key-is-overdue = Anmeldung überfällig
recent-sign-in = Aktuelle Anmeldung
recent-sign-in-optional = Mitarbeitende können allein mit ihrem Schlüssel handeln. Wer das Unternehmen verlässt und Single Sign-on nie wieder nutzt, behält den Zugang, bis Sie den Schlüssel widerrufen.
recent-sign-in-required = { $count ->
    [one] Mitarbeitende können nur innerhalb einer Stunde nach dem Single Sign-on handeln.
   *[other] Mitarbeitende können nur innerhalb von { $count } Stunden nach dem Single Sign-on handeln.
}
recent-sign-in-unenforced = Die Vorgabe wird nicht durchgesetzt, weil Single Sign-on in diesem Programm keine Mitarbeiterrolle gewährt.
recent-sign-in-exempt = Ausgenommen, weil keine Gruppe die Rolle gewährt:
recent-sign-in-hours = Stunden (leer: keine Frist)
recent-sign-in-save = Frist speichern
program-decisions = Offene Einträge
program-decisions-optional = Die Anonymisierung listet Wörter auf, die einen Kunden verraten könnten. Auftragnehmer dürfen sie offen lassen; bei der Prüfung werden sie angezeigt.
program-decisions-required = Auftragnehmer müssen jeden aufgelisteten Eintrag ersetzen, schwärzen oder behalten. Andere Arbeit lässt sich weder einreichen noch annehmen.
program-decisions-require = Entscheidungen verlangen
program-decisions-relax = Entscheidungen freistellen
program-approval = Erkannte oder ungelesene Arbeit
program-approval-optional = Bei der Prüfung ist sichtbar, ob der Zweitleser den Kunden noch nennen konnte. Die Arbeit wird in jedem Fall freigegeben.
program-approval-required = Arbeit wartet auf die Genehmigung der Rechtsabteilung, wenn der Zweitleser ihren Kunden noch nennen konnte oder nicht jede Datei ganz gelesen hat. Ohne Zweitleser wartet jede Arbeit.
program-approval-require = Genehmigung verlangen
program-approval-relax = Ohne Genehmigung freigeben
retention-title = Aufbewahrungsfrist
retention-set = Inhalte werden aufbewahrt für
retention-none = Es ist keine Aufbewahrungsfrist festgelegt.
retention-hint = Nach Ablauf der Frist entscheiden Rechtsbeauftragte über die Löschung. Nichts wird automatisch gelöscht.
retention-days = Tage (leer für unbefristet)
retention-go = Frist festlegen
due-title = Zur Löschung anstehende Inhalte
due-lead = Mit Ablauf der Aufbewahrungsfrist wird ein Fall eröffnet. Die Löschung müssen zwei Rechtsbeauftragte genehmigen.
due-nothing = Nichts wird fällig bis
due-work = Einreichung
due-at = Fristende
due-next = Nächster Schritt
due-case = Ein Fall ist offen
due-held = Zurückgestellt, bis der Legal Hold aufgehoben ist
due-asked = Bei Ablauf wird ein Fall eröffnet
due-more = Weitere
set-agreement = Datennutzungsvereinbarung
set-agreement-lead = Datennutzer müssen diese Vereinbarung lesen und signieren, bevor sie ein Release herunterladen. Individuelle Bedingungen legen Sie auf der Seite des Nutzers unter „Mitglieder“ fest.
set-agreement-now = Fassung { $version } gilt.
set-agreement-none = Zurzeit muss nichts angenommen werden.
set-agreement-text = Text der Vereinbarung
set-agreement-hint = Ein anderer Text ist eine neue Fassung, die alle neu annehmen müssen. Ohne Text muss nichts angenommen werden.
set-agreement-go = In Kraft setzen
own-agreement = Individuelle Datennutzungsvereinbarung
own-agreement-lead = Dieser Nutzer kann eigene Bedingungen haben, anstelle der Vereinbarung für alle. Andere Nutzer sehen sie nicht.
own-agreement-theirs = Sie gilt nur für diesen Nutzer.
own-agreement-common = Es ist die Vereinbarung für alle.
own-agreement-accepted = Sie wurde angenommen.
own-agreement-due = Sie wurde noch nicht angenommen.
own-agreement-hint = Dieser Text muss vor dem nächsten Herunterladen angenommen werden. Ohne Text gilt wieder die Vereinbarung für alle.
make-release = Release erstellen
make-release-lead = Ein Release bündelt die für einen Zweck freigegebenen Einreichungen unter einem signierten Manifest. Es lässt sich später nicht ändern.
make-version-hint = Zum Beispiel 1.0: Kleinbuchstaben, Ziffern, Punkte und Bindestriche. Eine Version lässt sich nicht wiederverwenden.
make-purpose = Zweck
make-name-hint = Der Name ist im Log öffentlich.
make-some = Einreichungen filtern
make-some-hint = Einreichungen müssen alle gesetzten Filter erfüllen. Die Filter werden in den Namen des Release aufgenommen.
make-occupation = Berufe
make-occupation-hint = Codes oder ihre Anfänge, mit Kommas dazwischen: 13-20, 2411
make-files = Dateitypen
make-hours-from = Arbeitsstunden mindestens
make-hours-until = Arbeitsstunden höchstens
make-attested-from = Zuletzt signiert an diesem Tag oder später
make-attested-until = Zuletzt signiert an diesem Tag oder früher
file-kind-pdf = PDF
file-kind-document = Dokument
file-kind-spreadsheet = Tabelle
file-kind-presentation = Präsentation
file-kind-archive = Archiv
file-kind-text = Text oder Code
file-kind-picture = Bild
file-kind-sound = Audio oder Video
file-kind-other = Sonstiges

# Rules

nav-rules = Richtlinien
rules-title = Richtlinien und Klauseln
rules-lead = Diese Richtlinien regeln Zugriff und Freigabe. Das Log hält fest, seit wann jede Fassung gilt, sodass jede Änderung nachprüfbar ist.
rules-versions = Versionsverlauf
rules-version = Fassung { $version }
rules-changed = { $count ->
    [one] { $count } Datei geändert
   *[other] { $count } Dateien geändert
}
rules-first = Die erste Fassung
rules-texts = Klauseltexte
rules-texts-hint = Die Texte, die man sieht, bevor man signiert, in ihrer neuesten Fassung.
rules-text = Text
rules-text-first = Von diesem Text gibt es keine frühere Fassung.
rules-text-after = Was sich geändert hat nach Fassung
rules-files = { $count ->
    [one] Die Datei, die gilt
   *[other] Alle { $count } Dateien, die gelten
}
rules-changes-lead = Zeilen mit − fielen weg, Zeilen mit + kamen dazu.
rules-cut = Es gibt mehr. In der Datei steht alles.
rules-file = Datei herunterladen
rules-gone = Diese Datei gibt es nicht mehr.
explain-title = Zugriffsentscheidung erklären
explain-who = Schlüssel-ID des Mitglieds
explain-who-hint = Die ID steht auf der Seite des Mitglieds. Lassen Sie das Feld für nicht angemeldete Besucher leer.
explain-action = Aktion
explain-what = Einreichung oder Schlüssel
explain-what-hint = Geben Sie die ID ein, wenn sich die Aktion darauf bezieht.
explain-go = Auswerten
explain-allowed = Erlaubt
explain-denied = Verweigert
explain-no-rule = Keine Regel erlaubt es.
explain-near = Diese Regeln erlauben es unter anderen Umständen:
explain-rules = { $count ->
    [one] Die Regel dazu
   *[other] Alle { $count } Regeln dazu
}
explain-outcome-applies = trifft zu
explain-outcome-does-not-apply = trifft nicht zu
explain-outcome-failed = fehlgeschlagen
explain-outcome-not-asked = nicht ausgewertet

# How the log is

health-title = Zustand des Logs
health-goes-on = Läuft
health-goes-on-means = Das Log nimmt neue Erklärungen an.
health-stopped = Angehalten
health-stopped-means = Neues wird möglicherweise nicht angenommen. Was im Log steht, lässt sich weiter lesen und prüfen.
health-needs = Handlungsbedarf
health-needs-repair = { $count ->
    [one] Die letzte Prüfung hat { $count } Fehler gefunden. Bewahren Sie eine Kopie von allem auf, wie es ist, und stellen Sie es dann aus einer Sicherung wieder her.
   *[other] Die letzte Prüfung hat { $count } Fehler gefunden. Bewahren Sie eine Kopie von allem auf, wie es ist, und stellen Sie es dann aus einer Sicherung wieder her.
}
health-needs-room = Die Festplatte ist fast voll. Ist sie voll, wird nichts Neues angenommen: Schaffen Sie Platz, oder nehmen Sie eine größere.
health-storage = Speicher
health-storage-unknown = Wie viel Platz es gibt, war nicht herauszufinden. Das Protokoll des Programms sagt, warum.
health-databases = Datenbanken
health-files = Dateien
health-free = Frei auf der Festplatte
health-checked = Letzte Integritätsprüfung
health-findings = { $count ->
    [0] alles in Ordnung
    [one] { $count } Fehler
   *[other] { $count } Fehler
}
health-never-checked = Noch nie. Halten Sie den Dienst ab und zu an und rufen Sie „attestry fsck“ auf.
health-witnesses = Zeugen
health-witnesses-none = Noch zeichnet kein externer Zeuge die Checkpoints dieses Logs gegen. Sichern Sie selbst Checkpoints: Zwei inkonsistente würden beweisen, dass das Log umgeschrieben wurde.
health-witnesses-hint = Unabhängige Zeugen zeichnen einen Checkpoint nur gegen, wenn er mit dem zuletzt gesehenen konsistent ist. Wenn Sie einem Zeugen vertrauen, belegt seine Signatur, dass das Log nicht umgeschrieben wurde.
health-witness-late = Im Rückstand
health-contradicted = Ein Zeuge hat etwas gesehen, das nicht in diesem Log steht.
health-witness-conflict = Widerspricht diesem Log
health-witness-conflict-means = Dieser Zeuge hat einen Checkpoint gesehen oder gegengezeichnet, der diesem Log widerspricht. Möglicherweise gingen Einträge verloren, oder andere sehen ein anderes Log. Bitten Sie den Betreiber um Aufklärung. Die Warnung bleibt, bis der Zeuge wieder einen Checkpoint dieses Logs gegenzeichnet.
health-witness-conflict-since = Bekannt seit
health-witness-in-time = Auf dem Laufenden
health-witness-last = Zuletzt signiert:
health-witness-never = Hat noch nichts signiert.
health-growth = Neue Einträge
health-day = Tag (UTC)
health-entries = Einträge
health-stamps = Zeitstempel
health-stamps-hint = Ein externer Zeitstempeldienst bescheinigt regelmäßig, dass ein Checkpoint existierte. Alle davon erfassten Einträge gab es spätestens zu diesem Zeitpunkt.
health-stamps-none = Noch hat kein Checkpoint einen Zeitstempel.
health-by = gab es spätestens
health-token = Zeitstempel (.tst)

# Actions that the access policy decides

explain-effect-permit = Erlaubt
explain-effect-forbid = Verbietet
action-readLog = Log lesen
action-readKeys = Schlüssel des Logs lesen
action-probe = Zustand des Dienstes abfragen
action-enroll = Schlüssel registrieren
action-signIn = Anmelden
action-readEntries = Log-Einträge lesen
action-createProgram = Programm erstellen
action-readProgram = Programm ansehen
action-invite = Mitglied einladen
action-listOwnSubmissions = Eigene Einreichungen auflisten
action-listSubmissions = Alle Einreichungen auflisten
action-readMembers = Mitglieder ansehen
action-readAccessRecord = Zugriffsvermerke ansehen
action-requireSigning = Erneutes Signieren verlangen
action-explainDecision = Zugriffsentscheidung erklären
action-placeHold = Legal Holds verwalten
action-handleCases = Fälle bearbeiten
action-approveDestruction = Löschung genehmigen
action-setRetention = Aufbewahrungsfrist festlegen
action-readRetention = Zur Löschung anstehende Inhalte ansehen
action-createRelease = Release erstellen
action-setAgreement = Datennutzungsvereinbarung festlegen
action-readReleases = Releases ansehen
action-downloadRelease = Release herunterladen
action-readWithdrawals = Rückrufe und Aussetzungen ansehen
action-keepWebhook = Webhook verwalten
action-stateUse = Nutzung erfassen
action-readUses = Alle erfassten Nutzungen ansehen
action-listOwnUses = Eigene Nutzungen auflisten
action-fileNotice = Meldung einreichen
action-revokeKey = Schlüssel widerrufen
action-rotateKey = Schlüssel wechseln
action-endSession = Sitzung beenden
action-approveKey = Schlüsselersatz genehmigen
action-replaceKey = Verlorenen Schlüssel ersetzen
action-forgetPerson = Personendaten löschen
action-answerHold = Legal Hold bestätigen
action-answerRemoval = Löschaufforderung beantworten
action-attest = Erklärungen signieren
action-withdraw = Einwilligung widerrufen
action-upload = Dateien hochladen
action-stagePayload = Inhalt einer Erklärung hochladen
action-recordManifest = Manifest erfassen
action-readSubmission = Akte einer Einreichung ansehen
action-readContent = Inhalt einer Einreichung lesen
action-exportContent = Prüfpaket exportieren
action-review = Einreichung annehmen
action-sendBack = Einreichung zurückschicken
action-clear = Freigabe anfordern
action-followCases = Fälle zu einer Einreichung ansehen
action-counter = Gegendarstellung einreichen

# Dashboard
nav-dashboard = Übersicht
start-dashboard = Übersicht öffnen
dashboard-unnamed = Namen sehen nur Administratoren und Rechtsbeauftragte dieses Programms.
plain-number = { $number }
setup-title = Einrichtung
setup-complete = Die Einrichtung ist abgeschlossen: E-Mail, ein Administrator, zwei Rechtsbeauftragte, ein Prüfer und eine aktuelle Sicherung.
setup-done = Erledigt
setup-open = Offen
setup-invite = Einladen
setup-mail = E-Mail
setup-mail-how = Ohne Mailserver werden weder Einladungen noch Benachrichtigungen gesendet. Bitten Sie den Betreiber, den Dienst mit --mail zu starten.
setup-admin = Ein Administrator dieses Programms
setup-admin-how = Administratoren sehen die Namen der Mitglieder und erstellen Releases. Sie können sich selbst einladen.
setup-officers = Zwei Rechtsbeauftragte
setup-officers-how = Zum Löschen von Inhalten sind zwei verschiedene Personen nötig. Sie zählen, sobald sie registriert sind.
setup-reviewer = Ein Prüfer
setup-reviewer-how = Ohne Prüfung wird keine Einreichung freigegeben.
setup-module = Anonymisierung auf den Geräten der Einreichenden
setup-module-how = Das Browser-Modul fehlt; Einreichende müssen daher ihre Originale hochladen oder die Kommandozeile verwenden. Bitten Sie den Betrieb, „attestry doctor“ auszuführen.
setup-model = Namen erkennen
setup-model-how = Das Namensmodell fehlt; der Dienst kann daher Namen von Personen und Firmen übersehen. Bitten Sie den Betrieb, „attestry doctor“ auszuführen.
setup-tesseract = Text in Bildern lesen
setup-tesseract-how = Das Programm tesseract fehlt; der Dienst kann daher Bilder und gescannte Seiten nicht prüfen. Bitten Sie den Betrieb, „attestry doctor“ auszuführen.
setup-workers = Hochgeladene Dokumente isolieren
setup-workers-how = Die Prozesse, die Dokumente lesen, sind auf diesem System nicht vollständig abgeschottet. Bitten Sie den Betrieb, „attestry doctor“ auszuführen.
setup-backup = Eine Sicherung in den letzten sieben Tagen
setup-backup-how = Bitten Sie den Betreiber, täglich „attestry backup“ auszuführen.
setup-last-backup = Letzte Sicherung:
funnel-title = Fortschritt
funnel-stage = Stufe
funnel-contractors = Auftragnehmer
funnel-submissions = Einreichungen
funnel-invited = Eingeladen
funnel-enrolled = Registriert
funnel-submitted = Eingereicht
funnel-reviewed = Geprüft
funnel-cleared = Freigegeben
funnel-released = Ausgeliefert
stuck-title = Handlungsbedarf
stuck-none = Nichts stockt.
stuck-what = Offen
stuck-count = Gesamt
stuck-long = Über { $days } Tage
stuck-lost-key = Anträge auf Ersatz eines verlorenen Schlüssels
stuck-lost-key-next = Identität prüfen und zustimmen
stuck-undelivered = Nicht zugestellte Einladungen
stuck-undelivered-next = Adressen prüfen
stuck-expired = Abgelaufene Einladungen
stuck-expired-next = Erneut senden oder widerrufen
stuck-no-submission = Auftragnehmer ohne Einreichung
stuck-no-submission-next = Sehen, wen Sie erinnern sollten
stuck-incomplete = Unvollständige Einreichungen
stuck-incomplete-next = Die Auftragnehmer schließen sie unter „Meine Einreichungen“ ab.
stuck-unreviewed = Warten auf Prüfung
stuck-unreviewed-next = Weitere Prüfer einladen
stuck-sent-back = Zurückgeschickt
stuck-sent-back-next = Die Auftragnehmer nehmen die verlangten Änderungen vor.
stuck-uncleared = Angenommen, aber nicht freigegeben
stuck-uncleared-next = Bitten Sie einen Rechtsbeauftragten, Warnhinweise und Legal Holds zu prüfen.
stuck-quarantined = In Quarantäne
stuck-quarantined-next = Ein Rechtsbeauftragter entscheidet den Fall.
stuck-unreleased = Freigegeben, aber nicht ausgeliefert
stuck-unreleased-next = Release erstellen

# Inviting from a list
import-title = Aus einer Tabelle einladen
import-lead = Vor dem Versand sehen Sie eine Vorschau. Mitglieder und Personen mit offener Einladung werden übersprungen. Sie können dieselbe Liste also erneut hochladen.
import-role = Rolle
import-sheet-hint = Nur nötig, wenn mehrere Tabellenblätter eine Liste enthalten.
import-file = CSV- oder Excel-Datei
import-file-hint = Sie braucht die Spalten Name (oder Vorname und Nachname) und E-Mail. Rolle und Externe ID sind optional. Bis zu 10.000 Zeilen.
import-preview = Vorschau anzeigen
import-not-a-table = Dies ist weder eine CSV-Datei noch eine Tabelle. Speichern Sie die Datei als CSV oder xlsx.
import-unreadable = Die Datei ist beschädigt oder hat ein Passwort. Öffnen Sie sie und speichern Sie sie erneut als CSV oder xlsx.
import-too-large = Die Datei ist zu groß. Teilen Sie sie in Dateien mit höchstens 8 MiB und 10.000 Zeilen auf.
import-no-list = Die Datei enthält keine Personenliste. Ergänzen Sie eine Kopfzeile mit den Spalten Name und E-Mail.
import-preview-title = Einladungen prüfen
import-another = Andere Datei wählen
import-nothing-sent = Es wurde noch nichts gesendet.
import-columns = Verwendete Spalten
import-links-next = Auf der nächsten Seite können Sie die Links herunterladen.
import-go = { $count ->
    [one] { $count } Person einladen
   *[other] { $count } Personen einladen
}
import-update = Externe IDs speichern
import-row = Zeile
import-result = Ergebnis
import-more = { $count ->
    [one] Und { $count } weitere Zeile.
   *[other] Und { $count } weitere Zeilen.
}
import-errors = Zeilen mit Fehlern
import-errors-hint = Diese Zeilen werden übersprungen. Korrigieren Sie sie und laden Sie die Datei jetzt oder später erneut hoch.
import-new = Einzuladen
import-invited = Bereits eingeladen
import-member = Bereits Mitglied
import-former = Ehemaliges Mitglied, wird nicht erneut eingeladen
import-duplicate = Wiederholt eine frühere Zeile
import-no-address = Geben Sie eine E-Mail-Adresse ein.
import-bad-address = Geben Sie genau eine E-Mail-Adresse ein, etwa name@example.com.
import-no-name = Geben Sie einen Namen ein.
import-too-long = Kürzen Sie Name, Adresse oder externe ID auf 254 Byte.
import-bad-characters = Die Zeile enthält unlesbare Zeichen. Speichern Sie die Datei als CSV UTF-8 oder als xlsx.
import-shared-address = Eine frühere Zeile hat diese Adresse mit anderem Namen oder anderer ID. Jede Person braucht eine eigene.
import-id-taken = Diese externe ID gehört zu einer anderen Adresse. Korrigieren Sie sie, oder widerrufen Sie zuerst jene Einladung.
import-id-rounded = Die Tabellenkalkulation hat die externe ID gerundet. Formatieren Sie die Spalte als Text.
import-hidden = Die Zeile ist ausgeblendet oder herausgefiltert. Blenden Sie sie ein oder löschen Sie sie.
invited-emailed = Der Link geht per E-Mail an
invited-no-mail = Dieser Dienst hat keinen Mailserver und kann daher keine Einladungen senden.
invited-many = { $count ->
    [one] { $count } Einladung erstellt
   *[other] { $count } Einladungen erstellt
}
invited-none = Niemand brauchte eine neue Einladung.
invited-many-emailed = Die E-Mails sind unterwegs. Jeder Link gilt sieben Tage und ersetzt frühere. Die Übersicht zeigt, welche nicht zugestellt werden können.
invited-many-links = Laden Sie die Links jetzt herunter, denn sie werden nur einmal angezeigt; unter „Mitglieder“ lassen sich neue erstellen. Senden Sie jeden Link nur an die jeweilige Person.
invited-download = Links herunterladen (CSV)
resend = Erneut senden
resend-expired = { $count ->
    [one] { $count } abgelaufene Einladung erneut senden
   *[other] { $count } abgelaufene Einladungen erneut senden
}

# Finding people
people-title = Personen
people-search = Person suchen
people-query = Nach Name, E-Mail-Adresse oder externer ID suchen
people-found = { $count ->
    [one] { $count } Person
   *[other] { $count } Personen
}
people-previous = Vorige Seite
people-next = Nächste Seite
people-undelivered = Nicht zugestellt
people-expired = Abgelaufen
member-external-id = Externe ID

approvals-title = Genehmigungen
approvals-none = Keine Anfrage wartet auf eine Genehmigung.
dual-control-on = Für dieses Programm gilt das Vier-Augen-Prinzip.
dual-control-entry = Zum Logeintrag { $entry }
dual-control-off = Das Vier-Augen-Prinzip ist ausgeschaltet: Die Administration kann allein Rollen vergeben und Identitäten löschen.
dual-control-hint = Mit dem Vier-Augen-Prinzip gehen Einladungslinks nur per E-Mail oder über Single Sign-on. Zwei Verantwortliche signieren jede Vergabe einer internen Rolle und jede Löschung einer Identität.
dual-control-needs = Nötig sind ein Mailserver und zwei Verantwortliche aus Administration oder Rechtsabteilung, die beide die Anfrage signieren. Es lässt sich nicht wieder ausschalten.
dual-control-request = Vier-Augen-Prinzip beantragen
approval-dual-control = Vier-Augen-Prinzip einschalten
approval-grant = Interne Rolle vergeben
approval-erase-identity = Identität löschen
approval-check-dual-control = Signieren Sie nur, wenn Sie jede dieser Personen kennen und sie Ihnen ihre Schlüssel-ID bestätigt hat. Dies ist endgültig.
approval-check-grant = Signieren Sie nur, wenn Sie diese Person kennen und dies ihre Adresse ist.
approval-check-erase-identity = Die letzte Signatur löscht Name und E-Mail-Adresse endgültig.
approval-roles = Rollen
approval-requested-by = Beantragt von
approval-by-operator = Dem Betreiber, vom Host aus, wegen eines verlorenen oder gestohlenen Schlüssels
approval-by-provider = Single Sign-on
approval-staff = Interne Mitglieder
approval-blocked = Blockiert
approval-signed = Sie haben signiert. Eine zweite verantwortliche Person muss ebenfalls signieren.
approval-sign = Signieren und genehmigen
approval-decline = Ablehnen
invited-emailed-only = Wegen des Vier-Augen-Prinzips wird der Link nicht angezeigt. Er geht per E-Mail an
invited-awaits-approval = Sobald zwei Verantwortliche des Programms zugestimmt haben, geht der Link per E-Mail an
invited-many-await-approval = Jeder Link wird versendet, sobald zwei Verantwortliche des Programms zugestimmt haben.
forget-two = Wegen des Vier-Augen-Prinzips wird erst gelöscht, wenn zwei Verantwortliche die Anfrage signiert haben.

# A list's Role column
import-default-role = Rolle für Zeilen ohne eigene Rolle
import-ignore-roles = Allen diese Rolle geben und die Spalte „Rolle“ ignorieren
import-roles-ignored = Die Spalte „Rolle“ wurde ignoriert, weil Sie das gewählt haben oder zu wenige ihrer Zellen eine Rolle nennen.
import-roles-need-format = Die Spalte „Rolle“ wurde ignoriert, weil sie Formatversion 3 voraussetzt. Der Betreiber kann die Version des Logs mit „attestry format --raise 3“ anheben.
import-bad-role = Geben Sie jeder Person eine Zeile mit Rollen aus: Auftragnehmer, Prüfer, Rechtsbeauftragter, Datennutzer, Administrator, Auditor.
