
# Using releases

nav-releases = Freigaben
release = Freigabe
releases-all = Alle Freigaben
releases-empty = Es wurde noch nichts freigegeben. Sobald die Verwaltung etwas freigibt, steht es hier.
releases-waiting = { $count ->
    [one] Etwas muss wieder entfernt werden
   *[other] { $count } Bitten, etwas zu entfernen
}
releases-waiting-hint = Sie haben eine Freigabe mitgenommen, und jemand hat einem Teil davon widersprochen. Ihre Antwort wird erwartet.
releases-waiting-go = Ansehen, was zu entfernen ist
release-for = { $count ->
    [one] { $count } Einreichung, für
   *[other] { $count } Einreichungen, für
}
release-name = Bezeichnung
release-made = Erstellt
release-judged = Länge des Registers bei der Beurteilung
release-commitment = Festlegung auf die ganze Liste
release-take = Mitnehmen
release-take-hint = Dass Sie sie mitnehmen, wird zuerst eingetragen. Was inzwischen zurückgenommen oder gesperrt wurde, fehlt darin.
release-take-go = Archiv mitnehmen (.tar)
release-take-tool = Für eine große Freigabe nehmen Sie das Programm. Es macht nach einer Unterbrechung weiter, prüft alles und legt eine Übersicht dazu:
release-check = Ohne uns prüfen
release-check-trust = Einmal: Holen Sie den Schlüssel des Registers, und vergleichen Sie seinen Fingerabdruck mit dem, der Ihnen genannt wurde.
release-check-unpack = Packen Sie das Archiv aus:
release-check-offline = Ab hier brauchen Sie kein Netz. Jede Datei wird mit der Liste verglichen, die Liste mit dem Register:
release-check-state = Das Register hat jetzt { $size } Einträge. Um auch mit dem zu vergleichen, was später darin steht, nehmen Sie zuerst seinen Stand mit:
release-back = Seither zurückgenommen
release-back-warning = Einreichungen dieser Freigabe sind ausgesetzt oder zurückgerufen. Ansehen, welche und was zu tun ist.
release-back-none = Bisher ist nichts bekannt.
release-back-part = Nur ein Teil des Registers wurde durchsucht. An anderer Stelle kann etwas zurückgenommen worden sein.
release-back-newest = Ansehen, was zuletzt zurückgenommen wurde
release-back-hint = Diese dürfen nicht mehr so genutzt werden, wie sie freigegeben wurden. Der Befehl attestry purge löscht zurückgerufene Einreichungen aus Ihrer Kopie und behält ausgesetzte.
release-back-further = Weiter im Register suchen
release-runs = Wofür sie genutzt wurde
release-runs-none = Niemand hat eine Nutzung angegeben, die Sie sehen können.
run-training = Training von
run-evaluation = Bewertung von
run-all = alle Einreichungen darin
run-only = { $count ->
    [one] { $count } der Einreichungen darin
   *[other] { $count } der Einreichungen darin
}
run-which = Welche
run-by = vom Schlüssel

# The agreement for users

agreement = Vereinbarung
agreement-due = Bevor Sie eine Freigabe mitnehmen, lesen Sie die Vereinbarung und nehmen Sie sie an.
agreement-read = Vereinbarung lesen
agreement-accepted = Sie haben Fassung { $version } angenommen.
agreement-of-users = Wer Freigaben dieses Programms nutzt, nimmt sie zuerst an. Sie müssen das nicht.
agreement-lead = Das ist der ganze Text. Was Sie unterschreiben, nennt ihn mit seinem Fingerabdruck. So kann niemand einen anderen an seine Stelle setzen.
agreement-program = Programm
agreement-version = Fassung
agreement-accept = Annehmen
agreement-accept-hint = Als Nächstes sehen Sie die genaue Erklärung und unterschreiben sie mit Ihrem Schlüssel.

# Stating a use

use-title = Angeben, wofür Sie sie genutzt haben
use-lead = Wenn später jemand einem Teil der Freigabe widerspricht, steht hier, welches Ihrer Modelle ihn gesehen hat. Nur wer im Programm über Einwände entscheidet, verwaltet oder prüft, kann das lesen.
use-run = Wie nennen Sie den Lauf?
use-run-hint = Zum Beispiel seine Nummer in Ihrer Verwaltung. Damit finden Sie ihn wieder.
use-kind = Was wurde getan?
use-kind-training = Ein Modell wurde trainiert
use-kind-evaluation = Ein Modell wurde bewertet
use-model = Welches Modell?
use-day = An welchem Tag?
use-results = Fingerabdruck der Datei mit den Ergebnissen
use-results-hint = Ihr SHA-256: 64 Ziffern und Buchstaben. Die Datei bleibt bei Ihnen.
use-only = Wurden nur einige Einreichungen genutzt?
use-only-hint = Schreiben Sie ihre Nummern, eine in jede Zeile. Wenn Sie das leer lassen, gelten alle als genutzt.
use-line = Schreiben Sie einen Namen in eine Zeile
use-choose = Wählen Sie, was getan wurde
use-day-unclear = Wählen Sie einen Tag, der nicht in der Zukunft liegt
use-results-unclear = Schreiben Sie einen Fingerabdruck: 64 Ziffern und Buchstaben von a bis f
use-only-unclear = Schreiben Sie in jede Zeile die Nummer einer Einreichung, höchstens 1.000
use-only-not-in = Einige dieser Einreichungen sind nicht in dieser Freigabe
use-stated-before = Sie haben diesen Lauf schon angegeben: für diese Freigabe oder mit anderen Antworten. Berichtigen Sie die Antworten oder nennen Sie den Lauf anders.

# What has to be removed

removals = Was Sie entfernen müssen
removals-lead = Sie haben diese Freigaben mitgenommen. Ein Teil davon darf nicht mehr genutzt werden: weil über einen Einwand so entschieden wurde, oder weil die Einwilligung zurückgenommen wurde.
removals-empty = Niemand bittet Sie, etwas zu entfernen.
removal-case = Fall
removal-what = { $count ->
    [one] { $count } Einreichung zu entfernen
   *[other] { $count } Einreichungen zu entfernen
}
removal-how = So entfernen Sie es
removal-how-hint = Das Programm liest im Register, was weg muss, löscht es aus Ihrer Kopie und prüft, was bleibt. Nennen Sie den Ordner, in dem die Freigabe liegt:
removal-left = Sehen Sie dann nach, was anderswo übrig ist, und verwenden Sie denselben Befehl noch einmal mit drei Antworten: --copies für weitere Kopien, --backups für Sicherungen, --derived für alles, was daraus gemacht wurde. Schreiben Sie jeweils none, wenn es nie etwas gab, gone, wenn es gelöscht ist, oder was bleibt und warum: 'a tape until 2027-01-31: it is overwritten then'. Das Programm zeigt Ihnen eine Erklärung darüber, und Sie unterschreiben sie.
removal-read = Ich habe das gelesen
removal-read-hint = Dann ist bekannt, dass Sie sich darum kümmern. Die Erklärung ersetzt es nicht.
removal-due = Neu
removal-means-due = Sie bekommen gleich eine Nachricht.
removal-sent = Wartet auf Sie
removal-means-sent = Sie haben eine Nachricht bekommen. Entfernen Sie es, und bestätigen Sie das.
removal-acknowledged = Sie kümmern sich darum
removal-means-acknowledged = Sie haben gesagt, dass Sie es gelesen haben. Entfernen Sie es, und bestätigen Sie das.
removal-purge-confirmed = Erledigt
removal-means-purge-confirmed = Sie haben bestätigt, dass keine Kopie übrig ist.
removal-failed = Wartet auf Sie
removal-means-failed = Kein Brief hat Sie erreicht. Entfernen Sie es trotzdem, und bestätigen Sie das.
removal-escalated = Wird verfolgt
removal-means-escalated = Jemand anderes kümmert sich darum, weil Sie nicht rechtzeitig bestätigt haben oder etwas übrig ist. Sie können immer noch bestätigen.

# What was taken back

withdrawals = Aus Freigaben zurückgenommen
withdrawals-lead = Das darf nicht mehr so benutzt werden, wie es freigegeben wurde. Das Neueste steht oben und ersetzt frühere Einträge zur selben Einreichung.
disposition-suspended = Ausgesetzt
disposition-means-suspended = Stellen Sie die Nutzung ein und bewahren Sie Ihre Kopien auf. Löschen Sie sie nicht.
disposition-recalled = Zurückgerufen
disposition-means-recalled = Löschen Sie Ihre Kopien.
withdrawals-heard = Neues erscheint hier von selbst.
withdrawals-over = Neues erscheint hier nicht mehr von selbst. Laden Sie die Seite neu, um es zu sehen.
withdrawals-still = Es darf noch benutzt werden für:
withdrawals-without = Ohne diese Seite
withdrawals-sync = Das Programm „attestry“ liest dasselbe im Register selbst, wo niemand unbemerkt etwas weglassen kann:
withdrawals-feed = Für eigene Software gibt es die Liste von oben, als Hinweis und nicht als Beweis:
withdrawals-json = Die Liste als JSON

# Where work went

lineage = Wohin Arbeit ging
lineage-of = Nummer einer Einreichung oder Name eines Laufs
lineage-submission = Einreichung
lineage-no-release = Sie ist in keiner Freigabe, oder sie ist nicht für Sie.
lineage-no-run = Niemand hat einen Lauf dieses Namens angegeben, den Sie sehen können.
lineage-runs = Läufe
lineage-arrived = Angekommen und geprüft:
lineage-drawn = Als Zeichnung
lineage-drawn-hint = Von der Einreichung links über Freigaben zu Läufen rechts. Die Liste darunter sagt dasselbe.
