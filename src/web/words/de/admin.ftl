
# Looking after a program

nav-program = Mitglieder
program-client = Für wen die Arbeit gesammelt wird
program-clearance = Wie entschieden wird, was genutzt werden darf
program-risk = Höchstes Risiko, das in Dateien bleiben darf
program-members = Wer dabei ist
program-unnamed = Wem die Schlüssel gehören, sehen nur die, die das Programm verwalten oder über Einwände entscheiden.
program-who = Name
program-does = Aufgaben
program-key = Schlüssel
program-nobody = Name nicht bekannt
program-ended = Beendet
program-more = Weitere Mitglieder
program-more-invited = Weitere Einladungen
program-invited = Offene Einladungen
program-invited-none = Zurzeit ist niemand eingeladen.
program-until = Gilt bis
program-cancel = Zurücknehmen
member-contractor = Reicht Arbeit ein
member-reviewer = Sieht Arbeit durch
member-legal = Entscheidet über Einwände
member-consumer = Nutzt Freigaben
member-admin = Verwaltet
member-auditor = Prüft alles
member-may-contractor = eigene Arbeit, mit allen Erklärungen dazu
member-may-reviewer = stimmt dem zu, was andere einreichen, oder schickt es zurück
member-may-legal = und darüber, was aufbewahrt werden muss
member-may-consumer = nimmt sie mit
member-may-admin = lädt ein und gibt frei, was genutzt werden darf
member-may-auditor = liest alles, ändert nichts
member-joined = Beigetreten
member-end = Diesen Schlüssel beenden
member-end-hint = Er unterschreibt ab jetzt nichts mehr. Was er vorher unterschrieben hat, bleibt gültig. Das lässt sich nicht rückgängig machen: Wer zurückkommt, braucht eine Einladung.
member-end-own = Das ist Ihr eigener Schlüssel. Sie werden abgemeldet.
member-end-go = Schlüssel beenden
key-end-compromised = Jemand anderes hat ihn
key-end-lost = Er ist verloren
key-end-left-program = Die Person ist nicht mehr dabei
key-end-misuse = Er wurde missbraucht
key-end-enrolled-in-error = Er kam aus Versehen dazu

# Forgetting who somebody is

forget-title = Namen löschen
forget-hint = Für jemanden, der nicht mehr dabei ist und vergessen werden möchte. Was die Person unterschrieben hat, bleibt.
forget-lead = Danach kann niemand den Namen zurückholen, auch dieser Dienst nicht.
forget-own = Das sind Sie selbst.
forget-goes = Was gelöscht wird
forget-goes-name = Name und E-Mail-Adresse, und offene Einladungen für die Person
forget-goes-keys = Dass alle ihre Schlüssel in diesem Programm einer Person gehören
forget-goes-seen = Was zu ihrer Identität notiert wurde, als ein verlorener Schlüssel ersetzt wurde
forget-stays = Was bleibt
forget-stays-log = Das Register, mit allem, was sie unterschrieben hat
forget-stays-work = Die Arbeit, die sie eingereicht hat. Soll sie weg, nimmt die Person sie zurück, oder es wird in einem Fall entschieden.
forget-stays-key = Dieser Schlüssel. Er unterschreibt weiter, bis Sie ihn beenden.
forget-stays-backups = Der Name in Sicherungskopien, bis diese gelöscht sind
forget-first = Denken Sie vorher daran
forget-first-review = Arbeit der Person, die noch durchgesehen wird, kann danach nicht mehr angenommen werden. Warten Sie, bis darüber entschieden ist.
forget-first-hold = Solange Arbeit der Person aufbewahrt werden muss, bleibt der Name. Offene Fälle verhindern das Löschen nicht, aber niemand kann der Person danach noch dazu schreiben. Fragen Sie vorher jemanden, der über Einwände entscheidet, ob der Name noch gebraucht wird.
forget-alone = Niemand sonst muss zustimmen.
forget-sure = Ich bin sicher: Der Name soll für immer weg
forget-go = Namen löschen

# Inviting

invite-title = Jemanden einladen
invite-lead = Die Person bekommt einen Link, macht damit einen Schlüssel und tritt bei.
invite-name = Name
invite-email = E-Mail-Adresse
invite-email-hint = Eine Adresse ist eine Person. So sieht niemand die eigene Arbeit unter anderem Namen durch.
invite-go = Einladung erstellen
invited-title = Die Einladung ist fertig
invited-lead = Schicken Sie diesen Link an
invited-hint = Er wird nur jetzt gezeigt und gilt einmal. Wer ihn hat, kann beitreten: Schicken Sie ihn sonst niemandem. Er gilt bis
programs-all = Alle Programme
programs-since = Eröffnet
programs-more = Weitere Programme
open-program = Ein Programm eröffnen
open-lead = Ein Programm ist eine Sammlung von Arbeit mit eigenen Mitgliedern und eigenen Bedingungen.
open-name = Kurzer Name
open-name-hint = Kleine Buchstaben, Ziffern, Punkte und Bindestriche. Alle können ihn im Register lesen: Wählen Sie einen, der nichts verrät.
open-title = Titel
clearance-standard = Der Dienst durchsucht jede Datei, und jemand sieht sie durch
clearance-reviewed = Menschen lesen jede Datei; von selbst wird nichts durchsucht
risk-none-known = keines, das bekannt ist
risk-low = wenig
risk-medium = etwas
risk-high = viel

# Terms

retention-title = Wie lange Inhalte aufbewahrt werden
retention-set = Inhalte werden aufbewahrt für
retention-none = Es ist keine Zeit festgelegt.
retention-hint = Ist die Zeit um, wird gefragt, ob sie weg können. Von selbst wird nichts gelöscht.
retention-days = Tage (leer für keine Zeit)
retention-go = Zeit festlegen
due-title = Was bald nicht mehr aufbewahrt werden muss
due-lead = Ist die Zeit für etwas um, wird ein Fall dazu eröffnet. Nichts wird gelöscht, bevor zwei Zuständige zustimmen.
due-nothing = Nichts wird fällig bis
due-work = Einreichung
due-at = Zeit endet
due-next = Was geschieht
due-case = Darüber wird in einem Fall entschieden
due-held = Eine Aufbewahrung betrifft es: Es wartet, bis sie endet
due-asked = Dann wird ein Fall eröffnet
due-more = Weitere
set-agreement = Vereinbarung für Nutzer
set-agreement-lead = Wer eine Freigabe mitnimmt, liest zuerst diesen Text und nimmt ihn mit einer Unterschrift an. Eigene Bedingungen für einen Nutzer legen Sie auf seiner Seite unter „Mitglieder“ fest.
set-agreement-now = Fassung { $version } gilt.
set-agreement-none = Zurzeit muss nichts angenommen werden.
set-agreement-text = Der genaue Text
set-agreement-hint = Ein anderer Text ist eine neue Fassung, die alle neu annehmen müssen. Ohne Text muss nichts angenommen werden.
set-agreement-go = In Kraft setzen
own-agreement = Vereinbarung für einen Nutzer
own-agreement-lead = Dieser Nutzer kann eigene Bedingungen haben, anstelle der Vereinbarung für alle. Andere Nutzer sehen sie nicht.
own-agreement-theirs = Sie gilt nur für diesen Nutzer.
own-agreement-common = Es ist die Vereinbarung für alle.
own-agreement-accepted = Sie wurde angenommen.
own-agreement-due = Sie wurde noch nicht angenommen.
own-agreement-hint = Dieser Text muss vor dem nächsten Herunterladen angenommen werden. Ohne Text gilt wieder die Vereinbarung für alle.
make-release = Freigabe erstellen
make-release-lead = Alles, was für einen Zweck genutzt werden darf, geht zusammen an die Nutzer, unter einer unterschriebenen Liste. Danach lässt sie sich nicht mehr ändern.
make-version-hint = Zum Beispiel 1.0: kleine Buchstaben, Ziffern, Punkte und Bindestriche. Jede Fassung gibt es einmal.
make-purpose = Wofür darf sie genutzt werden?
make-name-hint = Alle können sie im Register lesen.
make-some = Nur einen Teil
make-some-hint = Was Sie hier ausfüllen, muss alles zutreffen. Die Bedingungen stehen in der Bezeichnung der Freigabe.
make-occupation = Berufe
make-occupation-hint = Codes oder ihre Anfänge, mit Kommas dazwischen: 13-20, 2411
make-files = Mit so einer Datei
make-hours-from = Mindestens so viele Stunden Arbeit
make-hours-until = Höchstens so viele Stunden Arbeit
make-attested-from = Zuletzt unterschrieben an diesem Tag oder später
make-attested-until = Zuletzt unterschrieben an diesem Tag oder früher
file-kind-pdf = PDF
file-kind-document = Dokument
file-kind-spreadsheet = Tabelle
file-kind-presentation = Präsentation
file-kind-archive = Archiv
file-kind-text = Text oder Code
file-kind-picture = Bild
file-kind-sound = Ton oder Film
file-kind-other = etwas anderes

# Rules

nav-rules = Regeln
rules-title = Regeln und Texte
rules-lead = Sie entscheiden, wer was darf und wofür Arbeit genutzt werden darf. Im Register steht, seit wann jede Fassung gilt. So ändert niemand unbemerkt eine Regel.
rules-versions = Was wann galt
rules-version = Fassung { $version }
rules-changed = { $count ->
    [one] { $count } Datei geändert
   *[other] { $count } Dateien geändert
}
rules-first = Die erste Fassung
rules-texts = Was unterschrieben wird
rules-texts-hint = Die Texte, die man sieht, bevor man unterschreibt, in ihrer neuesten Fassung.
rules-text = Text
rules-text-first = Von diesem Text gibt es keine frühere Fassung.
rules-text-after = Was sich geändert hat nach Fassung
rules-files = { $count ->
    [one] Die Datei, die gilt
   *[other] Alle { $count } Dateien, die gelten
}
rules-changes-lead = Zeilen mit − fielen weg, Zeilen mit + kamen dazu.
rules-cut = Es gibt mehr. In der Datei steht alles.
rules-file = Die ganze Datei
rules-gone = Diese Datei gibt es nicht mehr.
explain-title = Warum ist etwas erlaubt oder nicht?
explain-who = Schlüssel der Person
explain-who-hint = Er steht auf der Seite des Mitglieds. Lassen Sie das leer für jemanden, der nicht angemeldet ist.
explain-action = Was die Person tun will
explain-what = Um welche Einreichung oder welchen Schlüssel geht es?
explain-what-hint = Die Nummer, wenn es um etwas Bestimmtes geht.
explain-go = Die Regeln fragen
explain-allowed = Erlaubt
explain-denied = Nicht erlaubt
explain-no-rule = Keine Regel erlaubt es.
explain-near = Diese Regeln erlauben es in anderen Lagen:
explain-rules = { $count ->
    [one] Die Regel dazu
   *[other] Alle { $count } Regeln dazu
}
explain-outcome-applies = trifft zu
explain-outcome-does-not-apply = trifft nicht zu
explain-outcome-failed = fehlgeschlagen
explain-outcome-not-asked = nicht gefragt

# How the log is

health-title = Wie es dem Register geht
health-goes-on = Läuft
health-goes-on-means = Das Register nimmt neue Erklärungen an.
health-stopped = Steht
health-stopped-means = Neues wird nicht angenommen. Was im Register steht, lässt sich weiter lesen und prüfen.
health-needs = Hier muss jemand etwas tun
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
health-checked = Letzte Prüfung von allem
health-findings = { $count ->
    [0] alles in Ordnung
    [one] { $count } Fehler
   *[other] { $count } Fehler
}
health-never-checked = Noch nie. Halten Sie den Dienst ab und zu an und rufen Sie „attestry fsck“ auf.
health-witnesses = Zeugen
health-witnesses-none = Noch unterschreibt niemand außerhalb die Stände dieses Registers. Heben Sie selbst einige unterschriebene Stände auf: Zwei, die sich widersprechen, würden beweisen, dass es umgeschrieben wurde.
health-witnesses-hint = Andere betreiben sie. Sie unterschreiben einen Stand dieses Registers nur, wenn er den letzten fortsetzt, den sie gesehen haben. Wer einem von ihnen vertraut, weiß, dass nichts umgeschrieben wurde.
health-witness-late = Im Rückstand
health-contradicted = Ein Zeuge hat etwas gesehen, das nicht in diesem Register steht.
health-witness-conflict = Widerspricht diesem Register
health-witness-conflict-means = Er hat etwas gesehen oder unterschrieben, das nicht in diesem Register steht. Vielleicht gingen hier Einträge verloren, oder anderen wird ein anderes Register gezeigt. Fragen Sie die Betreiber des Dienstes, woran das liegt. Das steht hier, bis der Zeuge wieder einen Stand dieses Registers unterschreibt.
health-witness-conflict-since = Bekannt seit
health-witness-in-time = Auf dem Laufenden
health-witness-last = Zuletzt unterschrieben:
health-witness-never = Hat noch nichts unterschrieben.
health-growth = Neue Einträge
health-day = Tag (UTC)
health-entries = Einträge
health-stamps = Beweis der Zeit
health-stamps-hint = Eine Stelle außerhalb unterschreibt von Zeit zu Zeit, dass es einen Stand des Registers gab. Was er enthält, kann also nicht jünger sein.
health-stamps-none = Noch hat keine Stelle einen Stand dieses Registers unterschrieben.
health-by = gab es spätestens
health-token = Zeitstempel (.tst)
