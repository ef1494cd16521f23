# Errors in a contractor's answers. The questions are in the service, because audit reports quote them.

q-title = Title
answer-missing = Enter an answer.
answer-unchosen = Select an answer.
answer-date = Enter a date, such as 2026-01-31.
answer-hours = Enter up to 10,000 hours as a number, such as 6 or 1.5.
answer-share = Enter a whole number from 1 to 99.
answer-country = Select a country from the list.
answer-occupation = Select an occupation from the list.
answer-too-long = Use at most { $count } characters.
answer-none-with-others = Select either “None of these” or the items that apply, not both.
answer-no-permission = You said that you have no permission. Change that answer or select another here.
answer-no-party = You said that the work was for yourself. Change that answer or select another here.
answer-order = The last day cannot be before the first day.
clauses-declaration = Declaration
