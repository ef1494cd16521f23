# Unlocking a key
key-unlock = Entsperren Sie Ihren Schlüssel, um zu signieren
key-other-way = Auf andere Weise anmelden (öffnet einen neuen Tab)
key-other = Das ist nicht der Schlüssel, mit dem Sie sich angemeldet haben. Verwenden Sie einen anderen Passkey, eine andere Passphrase oder Schlüsseldatei.
key-offline = Der Dienst ist nicht erreichbar. Prüfen Sie Ihre Verbindung und versuchen Sie es erneut.
key-unable = Dieser Browser kann hier keinen Signaturschlüssel erzeugen oder verwenden. Verwenden Sie eine HTTPS-Adresse und Chrome oder Edge 137, Firefox 129, Safari 17 oder eine neuere Version.
key-file = Falls Sie eine Schlüsseldatei haben, wählen Sie sie aus
key-none = Das ist keine Schlüsseldatei. Ihr Name endet meist auf .pem.
key-file-save = Schlüsseldatei herunterladen
key-file-saved = Ihr Browser speichert die Datei. Bewahren Sie eine Kopie sicher auf, etwa in einem Passwortmanager. Falls sie nicht in Ihren Downloads liegt, speichern Sie sie erneut:
key-file-kept = Ich habe die Datei gespeichert und weiß, wo sie liegt
first-key = Richten Sie Ihren Signaturschlüssel ein
first-key-hint = Mit Single Sign-on können Sie lesen. Zum Signieren und Ändern brauchen Sie einen persönlichen Schlüssel, den Sie einmal einrichten.

# Passkeys
passkey = Passkey
passkey-hint = Mit einem Passkey melden Sie sich per Fingerabdruck, Gesicht oder Displaysperre an und signieren, auf jedem Gerät, das Ihre Passkeys teilt.
passkey-create = Passkey erstellen
passkey-use = Passkey verwenden
passkey-cancelled = Die Passkey-Abfrage wurde abgebrochen oder ist abgelaufen. Versuchen Sie es erneut oder verwenden Sie eine andere Methode.
passkey-unsupported = Dieser Browser oder Passkey-Anbieter kann keinen Signaturschlüssel schützen. Verwenden Sie eine Passphrase oder ein anderes Gerät.
passkey-unknown = Dieser Passkey gehört zu keinem aktiven Konto. Wählen Sie einen anderen oder stellen Sie Ihr Konto auf der Anmeldeseite wieder her.

# Passphrases
passphrase = Passphrase
passphrase-use = Passphrase verwenden
passphrase-instead = Stattdessen eine Passphrase verwenden
passphrase-ask = Geben Sie Ihre Passphrase ein
passphrase-ask-hint = Sie verlässt Ihr Gerät nicht.
passphrase-show = Passphrase anzeigen
passphrase-open = Schlüssel entsperren
passphrase-leave = Abbrechen
passphrase-wrong = Die Passphrase ist falsch. Versuchen Sie es erneut. Falls Sie sie vergessen haben, stellen Sie Ihr Konto auf der Anmeldeseite wieder her.
passphrase-unknown = Browser unterstützen die Verschlüsselung dieser Schlüsseldatei nicht. Wandeln Sie sie mit dem Kommandozeilenwerkzeug um: attestry key protect DATEI --out NEUEDATEI
passphrase-stored = Der Dienst speichert Ihren Schlüssel mit Ihrer Passphrase verschlüsselt. Auf einem neuen Gerät weisen Sie sich per E-Mail-Link oder Single Sign-on aus und geben dann die Passphrase ein.
passphrase-file = Der Dienst kann Ihnen keinen Anmeldelink senden, daher wird Ihr Schlüssel als Datei gespeichert. Zum Anmelden brauchen Sie die Datei und ihre Passphrase.
passphrase-choose = Wählen Sie eine Passphrase
passphrase-choose-hint = Verwenden Sie mindestens 12 Zeichen, etwa mehrere unzusammenhängende Wörter. Der Dienst kann sie nicht zurücksetzen. Verwenden Sie für alle Ihre Programme dieselbe.
passphrase-again = Passphrase bestätigen
passphrase-set = Passphrase festlegen
passphrase-short = Die Passphrase ist zu kurz. Verwenden Sie mindestens 12 Zeichen.
passphrase-different = Die Passphrasen stimmen nicht überein. Geben Sie zweimal dieselbe ein.

# Signing in
sign-in-busy = Anmeldung läuft …
sign-in-provider = Mit dem Konto Ihrer Organisation
sign-in-provider-hint = Mit Single Sign-on können Sie lesen. Ihren Schlüssel entsperren oder erstellen Sie beim Signieren.
sign-in-provider-go = Weiter mit Single Sign-on
sign-in-none = Anmeldung nicht möglich?
sign-in-none-hint = Bitten Sie die Administration Ihres Programms um einen Wiederherstellungslink oder, falls Sie neu sind, um eine Einladung.
link-title = Per E-Mail anmelden oder Konto wiederherstellen
link-hint = Wir senden Ihnen einen Link, mit dem Sie sich per Passphrase anmelden oder, falls Sie den Zugang verloren haben, einen neuen Schlüssel einrichten.
link-send = Link senden
link-sent = Falls diese Adresse einem Mitglied gehört, haben wir einen Link gesendet. Er gilt einmal und 30 Minuten lang. Wir senden höchstens fünf pro Stunde.
link-invalid = Dieser Link ist ungültig, wurde bereits verwendet oder ist abgelaufen. Fordern Sie einen neuen an.

# Enrolling
enroll-title = Richten Sie Ihr Konto ein
enroll-script = Diese Seite benötigt JavaScript, das ausgeschaltet ist.
enroll-no-code = Die Adresse ist unvollständig. Öffnen Sie den ganzen Link, den Sie erhalten haben.
enroll-not-valid = Diese Einladung ist ungültig, wurde bereits verwendet oder ist abgelaufen. Falls Sie Ihr Konto schon eingerichtet haben, melden Sie sich an. Bitten Sie sonst um eine neue Einladung.
enroll-invited-by = Eingeladen von
enroll-by-program = Der Administration dieses Programms
enroll-by-service = Der Administration dieses Dienstes
enroll-by-operator = Dem Betreiber dieses Dienstes
enroll-by-sign-in = Sie haben sich mit dem Konto Ihrer Organisation angemeldet
enroll-invited-as = Ihre Rolle
enroll-tool = Kommandozeilenwerkzeug verwenden
enroll-tool-link = EINLADUNGSLINK

# Sign-in methods
nav-account = Konto
account-title = Ihre Anmeldemethoden
account-program = Programm
account-email = E-Mail-Adresse
account-confirm = Bestätigen Sie Ihre Identität, um einen Passkey hinzuzufügen oder zu entfernen, eine Passphrase festzulegen oder eine Schlüsseldatei herunterzuladen.
account-no-methods = Sie melden sich nur mit Ihrer Schlüsseldatei an.
account-no-passkeys = Passkeys sind hier nicht verfügbar. Sie brauchen einen aktuellen Browser und eine Adresse mit Hostnamen statt einer IP-Adresse.
account-add-passkey = Passkey hinzufügen
account-added = Hinzugefügt am
account-used = Soeben verwendet
account-remove = Entfernen
account-only = Um dies zu entfernen, fügen Sie zuerst eine andere Methode hinzu, oder laden Sie die Seite neu und bestätigen Sie mit einer anderen.
account-removed = Die Anmeldemethode wurde entfernt.
account-passkey-added = Der Passkey wurde hinzugefügt.
account-passphrase-set = Ihre Passphrase wurde festgelegt.
account-passphrase = Passphrase und Schlüsseldatei
account-file = Schlüsseldatei
account-file-hint = Das Kommandozeilenwerkzeug braucht eine Schlüsseldatei. Wählen Sie dafür eine Passphrase, laden Sie sie herunter und führen Sie aus:

# Recovering an account
replace-title = Konto wiederherstellen
replace-lead = Richten Sie einen neuen Schlüssel ein. Nach der Genehmigung ersetzt er den verlorenen und gibt Ihnen Zugriff auf Ihre bisherige Arbeit.
replace-requested = Ihr Antrag wartet auf Genehmigung
replace-requested-mail = Wir haben die Personen in Ihrem Programm benachrichtigt, die zustimmen können, und schreiben Ihnen, sobald Sie sich anmelden können. Hören Sie nichts, wenden Sie sich an die Person, die Sie eingeladen hat.
replace-requested-no-mail = Sagen Sie der Person Bescheid, die Ihnen den Link gegeben hat. Sie können sich anmelden, sobald zwei Verantwortliche genehmigt haben.
replace-number = Sie werden möglicherweise nach Ihrer neuen Schlüssel-ID gefragt. Bewahren Sie sie daher auf:
replace-waiting = Ihr neuer Schlüssel wartet noch auf Genehmigung. Versuchen Sie es später erneut oder fragen Sie die Administration Ihres Programms.
member-again = Erneut einladen
member-again-hint = Das Mitglied registriert einen neuen Schlüssel, der keinen Zugriff auf frühere Einreichungen hat. Wenn der alte nur verloren ist, ersetzen Sie ihn stattdessen.
member-lost = Verlorenen Schlüssel ersetzen
member-lost-hint = Ein neuer Schlüssel übernimmt nach der Genehmigung die Rollen und Einreichungen dieses Schlüssels.
lost-lead = Dieses Mitglied hat keinen offenen Antrag auf einen neuen Schlüssel. Falls jemand anderes den verlorenen haben könnte, widerrufen Sie ihn zuerst.
lost-replaced = Dieser Schlüssel wurde ersetzt. Das Mitglied kann sich mit dem neuen anmelden.
lost-by-email = Mit einem Link an die E-Mail-Adresse dieses Mitglieds wurde ein neuer Schlüssel beantragt.
lost-by-link = Mit einem Link, den eine verantwortliche Person für dieses Mitglied erstellt hat, wurde ein neuer Schlüssel beantragt.
lost-member = Mitglied
lost-requested = Beantragt am
lost-approvals = Genehmigungen
lost-link = Dem Mitglied zu einem neuen Schlüssel verhelfen
lost-self-service = Mitglieder können auf der Anmeldeseite selbst einen Wiederherstellungslink anfordern. Auftragnehmer brauchen dann nur eine Genehmigung.
lost-link-hint = Wenn das Mitglied per E-Mail nicht erreichbar ist, geben Sie ihm einen Wiederherstellungslink. Er gilt einmal und sieben Tage lang, und der neue Schlüssel braucht zwei Genehmigungen.
lost-link-create = Wiederherstellungslink erstellen
lost-agree = Ersatz genehmigen
lost-check-email = Ihre Genehmigung widerruft den verlorenen Schlüssel und überträgt die Arbeit des Mitglieds auf den neuen. Wer seine E-Mails lesen kann, könnte diesen Antrag gestellt haben. Fragen Sie im Zweifel auf anderem Weg nach.
lost-check-personally = Zwei Verantwortliche müssen genehmigen. Prüfen Sie die Identität des Mitglieds persönlich und lassen Sie sich die neue Schlüssel-ID nennen. Akzeptieren Sie keine ID per E-Mail oder Post.
lost-number = Neue Schlüssel-ID
lost-number-hint = 43 Zeichen: Buchstaben, Ziffern, Bindestriche und Unterstriche.
lost-identity = Wie haben Sie die Identität geprüft?
lost-seen = Identitätsnachweise
lost-seen-hint = Zum Beispiel ein Reisepass oder ein Anruf. Ein Eintrag pro Zeile, ohne Namen oder Dokumentnummern.
lost-approve = Prüfen und genehmigen
lost-decline = Antrag ablehnen
identity-in-person = Persönlich
identity-video = In einem Videogespräch
identity-notary = Im Notariat; ich habe die Bescheinigung gesehen
identity-organisation = Ihre Organisation bestätigt es

# Several programs
passkey-existing = Passkey aus einem anderen Programm verwenden
passkey-full = Dieser Passkey öffnet bereits 32 Programme. Erstellen Sie einen neuen.
account-passkey-known = Dieser Passkey öffnet dieses Programm bereits. Wählen Sie den, den Sie für ein anderes Programm verwenden.
account-scope = Änderungen gelten für Ihren Schlüssel für
enroll-ready = Halten Sie bereit
enroll-ready-contractor = Einen erhaltenen Auftrag, die abgelieferten Dateien und dafür geltende Geheimhaltungs- oder Arbeitsverträge. Sie anonymisieren die Dateien, bevor Sie signieren.
