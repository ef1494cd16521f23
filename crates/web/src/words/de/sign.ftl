# Signing

sign-title = Prüfen und signieren
sign-lead = Sobald Sie signieren, steht dies dauerhaft im Log.
sign-change = Etwas ändern
sign-text = Klauseltext:
sign-bytes = Die genauen Bytes
sign-follows = Beim Signieren ersetzt Ihr Browser die Nullen in „after“ durch den Hash des vorigen Schritts.
sign-each = Jede Erklärung im Einzelnen
sign-receipts = Quittungen
sign-consumers = Was Datennutzer erhalten
sign-consumers-get = Wird diese Arbeit freigegeben und in ein Release aufgenommen, erhalten Datennutzer diese Dateien unter diesen Namen, samt den von Ihnen gewählten Ersatznamen.
sign-consumers-typed = enthält Text, den Sie eingegeben oder eingefügt haben
sign-consumers-facts = Außerdem erhalten sie Ihren öffentlichen Schlüssel, die Zeitpunkte Ihrer Signaturen, den erlaubten Zweck und die folgenden Angaben. Sie signieren auch diese Angaben.
sign-consumers-totals = Datennutzer erhalten auf Anfrage Summen über mindestens fünf Auftragnehmer, die Ihre Antworten nicht verraten: zu Eigentum, personenbezogenen Daten, Inhalten Dritter, KI-Nutzung, Schwärzung und Prüfung.
sign-consumers-never = Ihren Namen, Ihre E-Mail-Adresse, den Titel und Ihre übrigen Antworten erhalten Datennutzer nicht, sofern diese nicht in den Dateien oder deren Namen vorkommen.
sign-go = Signieren
sign-busy = Signiert und prüft die Quittungen …
sign-changed = Diese Seite wurde nach dem Laden verändert. Laden Sie sie neu.
sign-done = Signiert
sign-over = Ihre Sitzung ist beendet. Entsperren Sie Ihren Schlüssel, um zu signieren.
sign-done-hint = Ihr Browser hat jede Quittung bis zur Wurzel verfolgt, die das Log signiert hat.

# Taking consent back

withdraw = Einwilligung widerrufen
withdraw-lead = Sobald Sie signieren, darf Ihre Arbeit für die gewählten Zwecke nicht mehr genutzt werden. Der Widerruf für die gesamte Einreichung ist endgültig. Einzeln gewählte Zwecke können Sie nur durch eine Änderung der Einreichung wieder freigeben.
withdraw-scope = Einwilligung widerrufen für
withdraw-everything = Die gesamte Einreichung
withdraw-only = Nur diese Zwecke:
withdraw-why = Grund
withdraw-note = Details
withdraw-erase = Auch die Löschung der Dateien beantragen
withdraw-erase-hint = Die Löschung müssen zwei Rechtsbeauftragte genehmigen. Danach bleiben nur die Log-Einträge.
reason-changed-mind = Ich habe es mir anders überlegt
reason-third-party-claim = Dritte beanspruchen Rechte an der Arbeit
reason-confidential-content = Die Arbeit enthält vertrauliche Informationen
reason-personal-data = Die Arbeit enthält personenbezogene Daten
reason-wrong-statement = Eine von mir signierte Erklärung ist falsch
reason-other = Sonstiges

# Clause texts that are not named after a statement

clauses-waiver = Ausnahme
clauses-e-sign = Hinweis zur elektronischen Signatur
clauses-dtsa-notice = Hinweis zum Schutz von Hinweisgebern (DTSA)
erasure-wish-requested = Beantragt
erasure-wish-not-requested = Nicht beantragt
sign-recorded = Im Log eingetragen
