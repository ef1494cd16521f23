# Reviewing

nav-review = Prüfliste
review-title = Prüfung
review-filter = Einreichungen filtern
review-show-waiting = Prüfung ausstehend
review-show-sent-back = Zurückgeschickt
review-show-cleared = Freigegeben
review-show-second-review = Zweitprüfung
review-show-all = Alle
review-second = Diese Einreichungen wurden mit einem inzwischen widerrufenen Schlüssel angenommen. Sie bleiben freigegeben und verlassen diese Liste, sobald sie erneut geprüft werden.
review-empty = Keine Einreichung entspricht diesem Filter.
review-logged = Dieser Inhalt ist vertraulich. Ihr Zugriff und sein Zweck werden in der Beweiskette protokolliert.
review-more-files = { $count ->
    [one] Und { $count } weitere Datei.
   *[other] Und { $count } weitere Dateien.
}
review-rest = Die nächsten zeigen
review-part = Sie sehen einen späteren Teil der Listen.
review-begin = Zum Anfang
review-anew = Die Dateien wurden nach der letzten Prüfung erneut eingereicht.
review-says = Erklärungen des Auftragnehmers
review-findings = Funde des Scans
review-no-scan = Diese Dateien wurden nicht gescannt.
review-scan-old = Dieser Scan ist veraltet. Ein neuer folgt.
review-found-nothing = Der Scan hat nichts gefunden.
review-no-report = Der Bericht kann jetzt nicht gezeigt werden: Er ist nicht mehr da, zu lang für eine Seite, oder der Dienst ist beschäftigt. Was gefunden wurde, ist oben gezählt.
review-excuse = Begründung des Auftragnehmers:
review-more-findings = { $count ->
    [one] Und { $count } weiterer Fund.
   *[other] Und { $count } weitere Funde.
}
severity-critical = Kritisch
severity-high = Hoch
severity-medium = Mittel
severity-low = Gering
severity-not-read = Nicht gescannt
review-accept-hint = Sie zeichnen die Schwärzungsprüfung gegen. Die Freigaberichtlinie bestimmt dann, für welche Zwecke die Einreichung freigegeben wird.
review-accept-go = Annehmen
review-accept-there = Annehmen können Sie am Anfang der Listen: Dort steht, was eine Begründung braucht.
review-back = Zur Überarbeitung zurückschicken
review-back-hint = Der Auftragnehmer sieht Ihre Anmerkungen.
review-back-go = Zurückschicken
review-change = Änderungswunsch { $number }
review-about = Gegenstand
review-code = Problem
review-text = Beschreiben Sie, was der Auftragnehmer ändern soll
topic-files = Dateien
topic-manifest = Manifest
topic-own-work = Erklärung zur Urheberschaft
topic-nda-check = NDA-Prüfung
topic-redaction-check = Schwärzungsprüfung
topic-task-authority = Erklärung zum Auftrag
topic-effort = Erklärung zum Aufwand
send-back-missing = Fehlende Angaben
send-back-unclear = Unklar
send-back-contradiction = Widersprüchlich
send-back-not-redacted = Vertrauliches nicht geschwärzt
send-back-wrong-files = Falsche Dateien
send-back-other = Sonstiges
review-reading-only = Sie haben nur Lesezugriff auf diese Einreichung.

# Looking at a file

file-earlier = Frühere Fassung
file-take = Datei herunterladen
file-picture = Bildvorschau ohne Metadaten
file-nothing = Das kann hier nicht gezeigt werden. Laden Sie es herunter und öffnen Sie es mit Vorsicht.
file-busy = Der Dienst liest gerade Dateien von anderen. Öffnen Sie diese Seite in einer Minute noch einmal.
file-cut = Die Datei ist länger. Das ist ihr Anfang.
file-pages = Seiten
file-page = Seite { $number }
file-unshown = Diese Seite kann nicht gezeigt werden. Lesen Sie unten ihren Text, oder laden Sie die Datei herunter.
file-no-pages = Die Seiten dieser Datei können jetzt nicht gezeigt werden.
file-make-pages = Seiten als Bilder zeigen
file-made-pages = In dem Programm, mit dem die Datei gemacht wurde, können die Seiten etwas anders aussehen.
file-no-made-pages = Von dieser Datei gibt es keine Bilder, oder noch nicht. Lesen Sie unten ihren Text, oder laden Sie diese Seite in einer Minute neu.
file-more-pages = { $count ->
    [one] Die Datei hat { $count } weitere Seite. Laden Sie sie herunter, um sie zu sehen.
   *[other] Die Datei hat { $count } weitere Seiten. Laden Sie sie herunter, um sie zu sehen.
}
file-text = Extrahierter Text
file-no-text = Es ist kein Text darin, der hier gelesen werden kann.
file-slide = Folie { $number }
file-sheet = Blatt
file-cells = Zahlen und Daten stehen hier so, wie die Datei sie enthält. Ein Tabellenprogramm zeigt sie in anderer Form.
file-overlooked = Verborgene Inhalte
file-overlooked-hint = Auch das steht in der Datei: Kommentare, Notizen oder Text, der gelöscht, versteckt oder verdeckt wurde.

# Two files

both-title = Nebeneinander
both-go = Vergleichen
both-changes = Unterschiede
both-changes-hint = Zeilen, die nur in der ersten Datei stehen, sind mit − markiert, Zeilen, die nur in der zweiten stehen, mit +.
both-same = Beide sagen dasselbe.

# Which files changed

changes-title = Änderungen nach Datei
changes-hint = Öffnen Sie eine Datei, um zu lesen, was sich darin geändert hat. Zeilen werden nur in kurzen Texten gezählt.
changes-since = Seit der letzten Prüfung
changes-sides = Vom Auftrag zum Arbeitsergebnis
changes-apart = Keine Datei ist in beiden, also gibt es nichts zu vergleichen.
changes-none = Keine Datei hat sich geändert.
changes-file = Datei
changes-what = Änderung
changes-lines = Zeilen
changes-was = Vorher
changes-same = { $count ->
    [one] { $count } Datei ist gleich geblieben.
   *[other] { $count } Dateien sind gleich geblieben.
}
changes-history = Der Ordner „.git“, in dem Git frühere Fassungen aufbewahrt, ist hier weggelassen.
change-changed = Geändert
change-moved = Umbenannt
change-added = Neu
change-removed = Entfernt
review-erased-files = Einige Dateien wurden gelöscht. Diese Arbeit kann erst freigegeben werden, wenn die Einreichung geändert wurde.
review-names = Weitere Namen, die das Namensmodell gefunden hat
review-names-find = Weitere Namen mit dem Namensmodell suchen (dauert bis zu 20 Sekunden)
review-names-none = Das Namensmodell hat keine weiteren Namen gefunden.
review-decided = Was in den Kopien bleibt
review-passages = Vom Zweitleser zitierte Stellen: { $count }
review-undecided = Einträge ohne Entscheidung des Auftragnehmers: { $count }
review-kept = Vom Auftragnehmer bewusst behaltene Einträge: { $count }
review-all-decided = Die Anonymisierung des Auftragnehmers meldet keinen offenen Eintrag.
review-no-decisions = Diese Dateien kamen ohne die Liste der Anonymisierung. Was der Auftragnehmer geprüft hat, ist daher unbekannt.
review-without-decisions = Dateien ohne die Liste der Anonymisierung: { $count }
review-more-items = Hier nicht aufgeführt: { $count }
review-not-judged = Kein Zweitleser hat den Inhalt dieser Dateien beurteilt. Schon Fakten und Zahlen können einen Kunden verraten.
review-not-read = Vom Zweitleser nicht vollständig gelesene Dateien: { $count }
review-read-all = Der Zweitleser hat jede Datei gelesen, keinen Kunden genannt und keine Stelle zitiert. Ein Modell kann etwas übersehen.
review-recognized = Der Zweitleser konnte noch einen Kunden nennen.
review-recognized-hint = Zu diesen Dateien hatte er eine Vermutung. Sie kann falsch sein und wurde nicht gespeichert.
approval-title = Wartet auf Genehmigung
approval-waits = Der Zweitleser konnte noch einen Kunden nennen oder hat nicht jede Datei ganz gelesen. Dieses Programm gibt solche Arbeit erst frei, wenn die Rechtsabteilung sie genehmigt hat.
approval-hint = Lesen Sie zuerst die Dateien. Ihre Genehmigung wird im Log vermerkt und gilt nur für diese Fassung.
approval-go = Für die Freigabe genehmigen
approval-given = Die Rechtsabteilung hat diese Fassung genehmigt.
approval-list = Bei dieser angenommenen Arbeit konnte der Zweitleser den Kunden noch nennen, oder er hat nicht alles gelesen.
review-read-nothing = nicht gelesen
review-read-part = nur teilweise gelesen (Bilder werden nie gelesen)
review-read-earlier-copy = seit dem Lesen geändert
review-decisions-required = Dieses Programm verlangt zu jedem Eintrag eine Entscheidung, daher lässt sich diese Arbeit nicht annehmen. Geben Sie sie zurück.

# The queue and the decision
review-next = Nächste Einreichung prüfen
review-skip = Überspringen
review-signed = Ihre Prüfung wurde signiert und protokolliert.
review-exhausted = Keine weitere Einreichung wartet auf Sie.
review-claimed = Eine andere Person prüft diese Einreichung. Sie ist reserviert bis
review-claimed-tag = In Prüfung
review-flag-blocks = Sperrender Hinweis
review-named-party = Geben Sie die Arbeit zurück, sofern er der Nennung nicht zugestimmt hat.
review-flag-weigh = Hinweis
review-claim-lost = Eine andere Person hat diese Einreichung übernommen. Gehen Sie zur nächsten, oder übernehmen Sie sie.
review-take = Übernehmen
review-risk = Restrisiko:
review-group-count = { $count ->
    [one] { $count } Fund
   *[other] { $count } Funde
}
review-group-open = { $count } ohne Begründung
review-may-stay = { $count ->
    [one] Begründung für die Annahme dieses Funds:
   *[other] Begründung für die Annahme dieser Funde:
}
review-originals-uploaded = Die Originale wurden zu diesem Dienst hochgeladen.
review-originals-not-uploaded = Die Originale blieben auf dem Gerät der einreichenden Person.
review-originals-not-stated = Die Einreichung gibt nicht an, ob die Originale hochgeladen wurden.
review-shared = In jeder Erklärung
review-decision = Entscheidung
review-accept-next = Annehmen und weiter
review-accept-blocked = Ein Warnhinweis verhindert die Freigabe. Die Annahme gibt diese Einreichung daher nicht frei.
review-back-next = Zurückschicken und weiter
untitled-submission = Einreichung vom { $date }
case-and-others = und weitere
review-task = Aufgabe
review-task-gaps = Die Aufgabe ist möglicherweise nicht für sich lösbar
review-task-whole = Es wurde kein fehlender Anhang und kein verratenes Ergebnis gefunden.
review-task-no-rubric = Es gibt kein Bewertungsraster.
review-task-free-rubric = Das Bewertungsraster ist Freitext.
review-task-criteria = Kriterien im Bewertungsraster: { $count }.
review-task-prompt = Anweisung:
task-gap-no-prompt = Sie hat keine Anweisung; ein Agent bekäme nur Dateien.
task-gap-no-attachment = Die Anweisung erwähnt einen Anhang, aber es gibt keinen.
task-gap-missing-file = Die Anweisung nennt eine Datei, die fehlt:
task-gap-has-deliverable = Ein Agent bekäme eine Datei, die das Arbeitsergebnis ganz oder teilweise enthält:
task-gap-rubric-visible = Ein Agent bekäme eine Datei, die wie ein Bewertungsraster heißt:
task-gap-rubric-unclear = Das Bewertungsraster lässt sich nicht werten, weil seine Punkte unklar sind.
task-gap-rubric-in-prompt = Die Anweisung scheint ein Bewertungsraster zu enthalten.
review-accept-sign = Annehmen und signieren
review-accept-details = Erst den ganzen Datensatz ansehen
review-already = Diese Fassung wurde bereits geprüft. Eine neue Entscheidung ersetzt die bisherige.
